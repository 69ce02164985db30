using Google.Protobuf;
using Google.Protobuf.Collections;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Refuses a transaction that can put a key twice, or put and delete it. Pure.</summary>
/// <remarks>
/// Like etcd, it overlooks a deletion without an end, and one in a nested transaction after the one with the put. Programs may rely on that, and the store
/// performs such steps in order.
/// </remarks>
internal static class DuplicateKeys
{
    public static void Refuse(TxnRequest txn)
    {
        foreach (var branch in (ReadOnlySpan<RepeatedField<RequestOp>>)[txn.Success, txn.Failure])
        {
            // Most branches have one step, which conflicts with nothing.
            if (branch is not ([] or [{ RequestTxn: null }]))
            {
                Collect(branch);
            }
        }
    }

    private static (HashSet<ByteString> Puts, List<DeleteRangeRequest> Deletions) Collect(RepeatedField<RequestOp> branch)
    {
        HashSet<ByteString> puts = [];
        List<DeleteRangeRequest> deletions = [.. branch.Select(static step => step.RequestDeleteRange).OfType<DeleteRangeRequest>()];
        foreach (var nested in branch.Select(static step => step.RequestTxn).OfType<TxnRequest>())
        {
            // Only one of the two branches runs, so they may put the same key.
            var (success, failure) = (Collect(nested.Success), Collect(nested.Failure));
            Add(success.Puts.Union(failure.Puts));
            deletions.AddRange([.. success.Deletions, .. failure.Deletions]);
        }

        Add(branch.Select(static step => step.RequestPut?.Key).OfType<ByteString>());
        return (puts, deletions);

        void Add(IEnumerable<ByteString> keys)
        {
            if (keys.Any(key => !puts.Add(key) || deletions.Exists(deletion => Covers(deletion, key))))
            {
                throw EtcdErrors.DuplicateKey();
            }
        }
    }

    private static bool Covers(DeleteRangeRequest deletion, ByteString key) => deletion.RangeEnd.IsEmpty
        ? deletion.Key == key
        : key.Span.SequenceCompareTo(deletion.Key.Span) >= 0 && key.Span.SequenceCompareTo(deletion.RangeEnd.Span) < 0;
}
