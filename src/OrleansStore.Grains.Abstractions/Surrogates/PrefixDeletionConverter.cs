namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="PrefixDeletion"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class PrefixDeletionConverter : IConverter<PrefixDeletion, PrefixDeletionSurrogate>
{
    public PrefixDeletion ConvertFromSurrogate(in PrefixDeletionSurrogate surrogate) => new(new NamespaceId(surrogate.Namespace), surrogate.Prefix)
    {
        Id = surrogate.RequestId,
        Expected = surrogate.Expected,
        IsDryRun = surrogate.IsDryRun,
        Locks = surrogate.Lock is null ? []
            : LockToken.TryParseList(surrogate.Lock, out var held) ? held
            : throw new CorruptionException("a message has a lock without a token"),
        From = surrogate.From,
    };

    public PrefixDeletionSurrogate ConvertToSurrogate(in PrefixDeletion value) => new()
    {
        Namespace = value.Namespace.Value,
        Prefix = value.Prefix.AsArray(),
        RequestId = value.Id,
        Expected = value.Expected,
        IsDryRun = value.IsDryRun,

        // A silo of an earlier release fails on a list, instead of ignoring all locks but one.
        Lock = value.Locks.IsEmpty ? null : string.Join(',', value.Locks),
        From = value.From,
    };
}
