namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="Operation"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class OperationConverter : IConverter<Operation, OperationSurrogate>
{
    // The kind of an increment with an expiry.
    private const OperationKind ExpiringIncrement = (OperationKind)(0x80 | (int)OperationKind.Increment);

    // The kinds of steps with bounds.
    private const OperationKind BoundedGet = (OperationKind)(0x80 | (int)OperationKind.GetRange);
    private const OperationKind BoundedDelete = (OperationKind)(0x80 | (int)OperationKind.DeleteRange);

    // The mark on the kind of a step with a role. Release 0.9 would ignore the role, but refuses such a kind.
    private const OperationKind HasRole = (OperationKind)0x40;

    public Operation ConvertFromSurrogate(in OperationSurrogate surrogate) =>
        surrogate.Kind switch
        {
            _ when (surrogate.Kind & HasRole) != 0 && (StepRole)surrogate.Role is StepRole.Document or StepRole.Patch or StepRole.Job =>
                ConvertFromSurrogate(surrogate with { Kind = surrogate.Kind & ~HasRole }).As((StepRole)surrogate.Role),
            OperationKind.Put => Operation.Put(surrogate.Key, surrogate.Value, surrogate.ContentType, ExpiryOf(surrogate), OwnerOf(surrogate), surrogate.Flags),
            OperationKind.Delete => Operation.Delete(surrogate.Key),
            OperationKind.Lock => Operation.Lock(surrogate.Key, surrogate.Value, ExpiryOf(surrogate), surrogate.Flags),
            OperationKind.Get => Operation.Get(surrogate.Key),
            OperationKind.GetRange => surrogate.Limit == 0 ? Operation.CountRange(surrogate.Key) : Operation.GetRange(surrogate.Key, surrogate.Limit),
            OperationKind.DeleteRange => Operation.DeleteRange(surrogate.Key, surrogate.Limit),
            BoundedGet => surrogate.Limit == 0 ? Operation.CountRange(RangeOf(surrogate)) : Operation.GetRange(RangeOf(surrogate), surrogate.Limit),
            BoundedDelete => Operation.DeleteRange(RangeOf(surrogate)),
            OperationKind.Increment or ExpiringIncrement =>
                Operation.Increment(surrogate.Key, surrogate.By, surrogate.Min, surrogate.Max).WithInitialExpiry(ExpiryOf(surrogate)),
            _ => throw new CorruptionException($"a message has an operation of kind {(byte)surrogate.Kind}"),
        };

    public OperationSurrogate ConvertToSurrogate(in Operation value) => new()
    {
        Kind = value switch
        {
            { Kind: OperationKind.Increment, Expiry.Kind: not ExpiryKind.Never } => ExpiringIncrement,
            { UpperFlags: > 0 } => throw new ArgumentException("Wide flags can only be written over HTTP.", nameof(value)),
            { Role: not StepRole.Record } => value.Kind | HasRole,
            { Range: not null } => value.IsRead ? BoundedGet : BoundedDelete,
            _ => value.Kind,
        },
        Key = value.Key,
        Value = value.Value.AsArray(),
        ContentType = value.ContentType,
        Expiry = value.Expiry.Kind,
        ExpiryMilliseconds = value.Expiry.Milliseconds,
        OwnerKind = (byte)(value.Owner?.Kind ?? 0),
        OwnerId = value.Owner?.Id ?? 0,
        Flags = value.Flags,
        Limit = value.Limit,
        By = value.By,
        Min = value.Min,
        Max = value.Max,
        Start = value.Range?.Start.AsArray(),
        End = value.Range?.End.AsArray(),
        Role = (byte)value.Role,
    };

    private static KeyRange RangeOf(in OperationSurrogate surrogate) => new(surrogate.Key.Namespace, surrogate.Start, surrogate.End);

    private static Expiry ExpiryOf(in OperationSurrogate surrogate) => surrogate.Expiry switch
    {
        ExpiryKind.After => Expiry.After(TimeSpan.FromMilliseconds(surrogate.ExpiryMilliseconds)),
        ExpiryKind.At => Expiry.At(new WallTime(surrogate.ExpiryMilliseconds)),
        _ => Expiry.Never,
    };

    private static RecordOwner? OwnerOf(in OperationSurrogate surrogate) =>
        surrogate.OwnerKind == 0 ? null : new RecordOwner((RecordOwnerKind)surrogate.OwnerKind, surrogate.OwnerId);
}
