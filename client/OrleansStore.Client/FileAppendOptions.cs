namespace OrleansStore.Client;

/// <summary>Options for an append. The content type, metadata, time to live and lease apply only if the append creates the file. Immutable.</summary>
public sealed record FileAppendOptions : FileWriteOptions
{
    /// <summary>The size that the file must have; null for any size. A missing file has the size 0.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public long? Offset { get; init => field = value is { } size ? Arguments.InRange(size, 0, long.MaxValue, nameof(Offset)) : null; }
}
