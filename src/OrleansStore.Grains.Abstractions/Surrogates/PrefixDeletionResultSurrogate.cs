namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>The progress of a deletion by prefix in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.deleted")]
internal struct PrefixDeletionResultSurrogate
{
    [Id(0)]
    public WriteStatus Status;

    [Id(1)]
    public long Count;

    [Id(2)]
    public string? Next;

    [Id(3)]
    public TimeSpan? RetryAfter;
}
