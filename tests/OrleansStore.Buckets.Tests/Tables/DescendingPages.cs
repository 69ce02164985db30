using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Tables;

internal static class DescendingPages
{
    /// <summary>Checks that the descending pages of a moment have the records of the ascending ones in reverse.</summary>
    public static void AssertReversed(BucketState state, ReadMoment moment, int limit)
    {
        Assert.Equal(List(isDescending: false).AsEnumerable().Reverse(), List(isDescending: true));

        List<string> List(bool isDescending)
        {
            var request = new ScanRequest(NamespaceId.Default, limit: limit, includeValues: false) { Moment = moment, IsDescending = isDescending };
            List<string> records = [];
            for (ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty; next is { } position;)
            {
                next = state.ReadPage(request.ContinueAt(position), record => records.Add(Describe(record))).Next;
            }

            return records;
        }
    }

    private static string Describe(PackedRecord record) => $"{Convert.ToHexString(record.Key.Span)} {record.ModifyRevision} {record.ValueBytes}";
}
