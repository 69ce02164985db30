using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Backup.Cuts;

/// <summary>Works on the ascending lists of all records of a bucket.</summary>
internal static class RecordLists
{
    private static readonly StoreKey BeforeSplitRecord = new(SplitRecord.Key.Namespace, SplitRecord.Key.Bytes[..^1]);

    /// <summary>Returns a request for the page that has the <see cref="SplitRecord"/>.</summary>
    public static CutRequest AtSplitRecord(this CutRequest request) => request with { AfterKey = BeforeSplitRecord };

    /// <summary>Returns the number of splits that such a page shows.</summary>
    public static byte CountSplits(this CutAnswer page) => page.Records.Max(static record => SplitRecord.Read(record)?.Splits) ?? 0;

    /// <summary>Merges two lists. A key that both have appears twice.</summary>
    public static async IAsyncEnumerable<StoreRecord> MergeAsync(IAsyncEnumerable<StoreRecord> first, IAsyncEnumerable<StoreRecord> second)
    {
        await using var others = second.GetAsyncEnumerator();
        var hasOther = await others.MoveNextAsync();
        await foreach (var record in first)
        {
            for (; hasOther && others.Current.Key < record.Key; hasOther = await others.MoveNextAsync())
            {
                yield return others.Current;
            }

            yield return record;
        }

        for (; hasOther; hasOther = await others.MoveNextAsync())
        {
            yield return others.Current;
        }
    }
}
