using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine.Prepared;

/// <summary>The rules for a bucket whose keyspace is being deleted: it finishes its transactions with other keyspaces, and starts no new ones.</summary>
internal sealed class KeyspaceSeal(RecordTable records, PartTable parts)
{
    /// <summary>Whether the bucket is sealed, and no bucket of another keyspace still needs one of its votes.</summary>
    public bool IsDetached() => BucketSurvey.FindSeal(records.Reader) is { } own
        && !parts.Prepared.Any(prepared => Leaves(own, prepared.Part.Others)) && !parts.FindAllUnfinished().Any(part => Leaves(own, part.Others));

    /// <summary>Whether the bucket is sealed, and a part has participants in another keyspace.</summary>
    public bool Refuses(TransactionPart part) => BucketSurvey.FindSeal(records.Reader) is { } own && Leaves(own, part.Others);

    /// <summary>Returns the committed parts, of any age, whose outcome a sealed bucket must still report to other keyspaces.</summary>
    public IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> FindUnfinished() =>
        BucketSurvey.FindSeal(records.Reader) is { } own ? parts.FindAllUnfinished().Where(part => Leaves(own, part.Others)) : [];

    private static bool Leaves(KeyspaceId own, ImmutableArray<Participant> others) => others.Any(other => other.Bucket.Keyspace != own);
}
