using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The state of a claimant in the bucket of its document. The values are part of the wire format.</summary>
[Flags]
internal enum Standing : byte
{
    /// <summary>The document lacks the value, but its writer may still use its ticket.</summary>
    Pending = 0,

    Holds = 1,

    /// <summary>Its tickets up to the stamp are void.</summary>
    Fenced = 2,
}

/// <summary>A command that changes the records of indexes. Each can be repeated, so it needs no request id.</summary>
/// <remarks>
/// A step travels as a transaction whose first operation puts it under <see cref="Key"/>. The other operations are never performed. They name the keys for
/// which the step must wait if a prepared transaction has locked them. A step that is outdated gets <see cref="WriteStatus.PreconditionFailed"/>.
/// </remarks>
internal abstract record IndexStep
{
    /// <summary>The most claimants of each kind in a step.</summary>
    public const int MaxClaimants = StoreLimits.MaxOperations - 1;

    private const byte InstallKind = 1;
    private const byte UpdateKind = 2;
    private const byte BuildKind = 3;
    private const byte PurgeKind = 4;
    private const byte ClaimKind = 5;
    private const byte RevokeKind = 6;
    private const byte FinishKind = 7;

    private static readonly StoreKey Key = IndexKeys.Of([(byte)IndexRecord.Step, 0, 0]);

    protected virtual IEnumerable<Operation> Locks => [];

    public static bool IsStep(Transaction transaction) => transaction.Operations is [{ Kind: OperationKind.Put } first, ..] && first.Key == Key;

    /// <summary>Whether a transaction is a <see cref="Claim"/>. Any entry with its content may answer it, because fences void an outdated grant.</summary>
    public static bool IsClaim(Transaction transaction) => IsStep(transaction) && transaction.Operations[0].Value.Span is [ClaimKind, ..];

    /// <summary>Whether an operation is a step that needs no capacity of its own, because it frees some or serves a write that was admitted.</summary>
    public static bool IsUpkeep(Operation operation) => operation.Key == Key && operation.Value.Span is not [BuildKind, ..];

    /// <exception cref="CorruptionException">The transaction is no valid step.</exception>
    public static IndexStep Of(Transaction transaction)
    {
        var reader = new FieldReader(transaction.Operations[0].Value);
        return reader.Byte() switch
        {
            InstallKind => new Install(reader.Bytes(), CollectionCopy.Decode(reader.Bytes())),
            UpdateKind => new Update(reader.Bytes(), reader.Number(), CollectionState.Read(reader)),
            BuildKind => new Build(reader.Bytes(), reader.Number(), reader.Byte()),
            PurgeKind => new Purge(reader.Id()),
            ClaimKind => new Claim(reader.List(Claimant.Read), reader.List(Claimant.Read), reader.List(Claimant.Read)),
            RevokeKind => new Revoke(reader.List(Claimant.Read), TimeSpan.FromMilliseconds(reader.Count(int.MaxValue))),
            FinishKind => new Finish(reader.List(static list => new StoreKey(NamespaceId.Indexes, list.Bytes()))),
            var kind => throw new CorruptionException($"A step on indexes has the unknown kind {kind}."),
        };
    }

    public Transaction ToTransaction() =>
        new([], [Operation.Put(Key, Write(new FieldWriter()).ToArray(), contentType: ""), .. Locks], StoreLimits.MaxValueBytes);

    protected abstract FieldWriter Write(FieldWriter writer);

    /// <summary>Replaces an older copy. A prepared write of a document was checked by the older one, so it must end first.</summary>
    public sealed record Install(ReadOnlyMemory<byte> Name, CollectionCopy Copy) : IndexStep
    {
        protected override IEnumerable<Operation> Locks => [Operation.GetRange(CollectionName.DocumentOf(Name.Span, []), limit: 1)];

        protected override FieldWriter Write(FieldWriter writer) => writer.Number(InstallKind).Bytes(Name.Span).Bytes(Copy.Encode());
    }

    /// <summary>Replaces the state of a collection if that has the expected version.</summary>
    public sealed record Update(ReadOnlyMemory<byte> Name, ulong Expected, CollectionState State) : IndexStep
    {
        protected override FieldWriter Write(FieldWriter writer) => State.Write(writer.Number(UpdateKind).Bytes(Name.Span).Number(Expected));
    }

    /// <summary>Indexes at most this many documents if the copy has this version. It returns a <see cref="BuildReport"/>.</summary>
    public sealed record Build(ReadOnlyMemory<byte> Name, ulong Version, byte Documents) : IndexStep
    {
        protected override FieldWriter Write(FieldWriter writer) => writer.Number(BuildKind).Bytes(Name.Span).Number(Version).Number(Documents);
    }

    /// <summary>Deletes some entries and claims of a build that no copy has any more. It returns one byte, which is 1 if others may be left.</summary>
    public sealed record Purge(UInt128 BuildId) : IndexStep
    {
        protected override FieldWriter Write(FieldWriter writer) => writer.Number(PurgeKind).Id(BuildId);
    }

    /// <summary>Adds claimants to claims that have no others. It returns the others, if there are any.</summary>
    /// <param name="Reserved">The claimants to add.</param>
    /// <param name="Ended">Claimants to remove first, because they lack the value and are fenced.</param>
    /// <param name="Passed">Claimants that stay but are no obstacle, because they are fenced and yield in the same transaction.</param>
    public sealed record Claim(ImmutableArray<Claimant> Reserved, ImmutableArray<Claimant> Ended, ImmutableArray<Claimant> Passed) : IndexStep
    {
        protected override IEnumerable<Operation> Locks =>
            Reserved.Select(static each => each.Entry.Claim.LockKey).Distinct().Select(static key => Operation.Delete(key));

        protected override FieldWriter Write(FieldWriter writer) =>
            writer.Number(ClaimKind).List(Reserved, Claimant.Write).List(Ended, Claimant.Write).List(Passed, Claimant.Write);
    }

    /// <summary>Voids the tickets of claimants, unless they are younger than the grace period. It returns a <see cref="Standing"/> for each.</summary>
    public sealed record Revoke(ImmutableArray<Claimant> Claimants, TimeSpan Grace) : IndexStep
    {
        protected override IEnumerable<Operation> Locks => Claimants.Select(static each => Operation.Get(each.Entry.Document));

        protected override FieldWriter Write(FieldWriter writer) =>
            writer.Number(RevokeKind).List(Claimants, Claimant.Write).Count((long)Grace.TotalMilliseconds);
    }

    /// <summary>Deletes tasks that are done, and lets the bucket sleep if it has no others.</summary>
    public sealed record Finish(ImmutableArray<StoreKey> Tasks) : IndexStep
    {
        protected override FieldWriter Write(FieldWriter writer) => writer.Number(FinishKind).List(Tasks, static (list, task) => list.Bytes(task.Bytes.Span));
    }
}
