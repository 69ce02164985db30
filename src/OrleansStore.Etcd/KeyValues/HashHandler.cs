using System.Buffers.Binary;
using Google.Protobuf;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Serves <c>HashKV</c>: the CRC-32C of all records at one revision, from the nearest replica.</summary>
/// <remarks>etcd also hashes the history. Here the result does not depend on how much history a replica still has.</remarks>
internal static class HashHandler
{
    private const int PageBytes = 1024 * 1024;

    public static async ValueTask<HashKVResponse> HashAsync(EtcdCall call, HashKVRequest request)
    {
        await call.Exchange.ReserveAnswerAsync(PageBytes + StoreLimits.MaxValueBytes);
        var rest = new RangeRequest { Key = Translation.NoBound, RangeEnd = Translation.NoBound, Revision = request.Revision };
        var hash = 0U;
        while (true)
        {
            var page = await RangeHandler.ReadAsync(call, rest, int.MaxValue, PageBytes, ReadConsistency.Eventual);
            hash = page.Records.Aggregate(hash, Append);
            if (!page.More)
            {
                // The header has the revision that was hashed, which tells whether the results of two members are comparable.
                var oldest = Translation.NumberOf(page.OldestRevision);
                return new HashKVResponse { Header = call.Header(page.Revision), Hash = hash, CompactRevision = oldest > 1 ? oldest : -1 };
            }

            (rest.Key, rest.Revision) = (Translation.BytesOf(KeyRange.Of(page.Records[^1].Key).End), Translation.NumberOf(page.Revision));
        }
    }

    private static uint Append(uint hash, StoreRecord record)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, record.Value.Length);
        hash = Castagnoli.Append(hash, Translation.KeyValueOf(record, withValue: false).ToByteArray());
        return Castagnoli.Append(Castagnoli.Append(hash, length), record.Value.Span);
    }
}
