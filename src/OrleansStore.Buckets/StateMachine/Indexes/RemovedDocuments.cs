using System.Buffers.Binary;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Tables;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Selects all entries of some documents. Its memory grows with the documents, and not with their entries.</summary>
/// <remarks>No document may be added once a sweep with this rule is in force.</remarks>
internal sealed class RemovedDocuments : ISweepRule
{
    // The builds of one collection share a set of ids.
    private readonly Dictionary<UInt128, HashSet<StoreKey>> _idsByBuild = [];

    /// <summary>Adds a document. All documents of a collection must have the same copy, which has at least one build.</summary>
    public void Add(CollectionCopy copy, StoreKey document)
    {
        if (!_idsByBuild.TryGetValue(copy.Builds[0].Id, out var ids))
        {
            ids = [];
            foreach (var build in copy.Builds)
            {
                _idsByBuild.Add(build.Id, ids);
            }
        }

        ids.Add(new StoreKey(NamespaceId.Default, CollectionName.IdOf(document).ToArray()));
    }

    public byte[]? Apply(byte[] item) =>
        new PackedRecord(item) is var record && record.Namespace == NamespaceId.Indexes && (IndexRecord)record.Key.Span[0] == IndexRecord.Entry
        && _idsByBuild.TryGetValue(BinaryPrimitives.ReadUInt128BigEndian(record.Key.Span[1..]), out var ids)
        && ids.Contains(new StoreKey(NamespaceId.Default, IndexEntry.IdOf(record.Key)))
            ? null
            : item;
}
