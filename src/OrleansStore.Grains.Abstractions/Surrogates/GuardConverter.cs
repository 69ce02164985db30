using System.Buffers.Binary;

namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="Guard"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class GuardConverter : IConverter<Guard, GuardSurrogate>
{
    // The kind of a comparison with bounds.
    private const GuardKind BoundedCompare = (GuardKind)(0x80 | (int)GuardKind.CompareRange);

    // The marks on the kind of a guard with a role, which release 0.9 refuses.
    private const GuardKind OnDocument = (GuardKind)0x40;
    private const GuardKind OnJob = (GuardKind)0x20;

    public Guard ConvertFromSurrogate(in GuardSurrogate surrogate) =>
        surrogate.Kind switch
        {
            var kind when (kind & OnDocument) != 0 => ConvertFromSurrogate(surrogate with { Kind = kind & ~OnDocument }).ById(),
            var kind when (kind & OnJob) != 0 => ConvertFromSurrogate(surrogate with { Kind = kind & ~OnJob }).As(StepRole.Job),
            GuardKind.Exists => Guard.Exists(surrogate.Key),
            GuardKind.NotExists => Guard.NotExists(surrogate.Key),
            GuardKind.RevisionIn => Guard.RevisionIn(surrogate.Key, RevisionsOf(surrogate)),
            GuardKind.RevisionNotIn => Guard.RevisionNotIn(surrogate.Key, RevisionsOf(surrogate)),
            GuardKind.ValueEquals => Guard.ValueEquals(surrogate.Key, surrogate.Value),
            GuardKind.HoldsLock => Guard.HoldsLock(surrogate.Key),
            GuardKind.Compare when surrogate.Field == CompareField.Value => Guard.Compare(surrogate.Key, surrogate.Operator, surrogate.Value),
            GuardKind.Compare when surrogate.Field == CompareField.Lease => Guard.CompareLease(surrogate.Key, surrogate.Operator, LeaseOf(surrogate)),
            GuardKind.Compare => Guard.Compare(surrogate.Key, surrogate.Field, surrogate.Operator, surrogate.Number),
            GuardKind.CompareRange when surrogate.Field == CompareField.Value => Guard.CompareRange(surrogate.Key, surrogate.Operator, surrogate.Value),
            GuardKind.CompareRange when surrogate.Field == CompareField.Lease => Guard.CompareRangeLease(surrogate.Key, surrogate.Operator, LeaseOf(surrogate)),
            GuardKind.CompareRange => Guard.CompareRange(surrogate.Key, surrogate.Field, surrogate.Operator, surrogate.Number),
            BoundedCompare => ConvertFromSurrogate(surrogate with { Kind = GuardKind.CompareRange })
                .Over(new KeyRange(surrogate.Key.Namespace, surrogate.Start, surrogate.End)),
            _ => throw new CorruptionException($"a message has a guard of kind {(byte)surrogate.Kind}"),
        };

    public GuardSurrogate ConvertToSurrogate(in Guard value) => new()
    {
        Kind = value switch
        {
            { Range: not null } => BoundedCompare,
            { Role: StepRole.Document } => value.Kind | OnDocument,
            { Role: StepRole.Job } => value.Kind | OnJob,
            _ => value.Kind,
        },
        Key = value.Key,
        Revisions = [.. value.Revisions.Select(static revision => revision.Value)],
        Value = value.Value.AsArray(),
        Field = value.Field,
        Operator = value.Operator,
        Number = value.Number,
        Start = value.Range?.Start.AsArray(),
        End = value.Range?.End.AsArray(),
    };

    private static LeaseId? LeaseOf(in GuardSurrogate surrogate) =>
        surrogate.Value.Length == 16 ? new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(surrogate.Value)) : null;

    private static Revision[] RevisionsOf(in GuardSurrogate surrogate) => [.. surrogate.Revisions.Select(static revision => new Revision(revision))];
}
