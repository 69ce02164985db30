namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>A transaction in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.transaction")]
internal struct TransactionSurrogate
{
    // Null in an extended transaction, so that a silo of an early release fails instead of performing only part of it.
    [Id(0)]
    public Guard[]? Guards;

    [Id(1)]
    public Operation[] Operations;

    [Id(2)]
    public Guard[]? ExtendedGuards;

    [Id(3)]
    public Operation[]? Otherwise;

    // Set only if a step names its keyspace. The other two guard lists are then null, so that a silo that would ignore the names fails instead.
    [Id(4)]
    public Guard[]? SpanningGuards;

    // The keyspace of each guard, followed by that of each operation in both branches.
    [Id(5)]
    public string?[]? Keyspaces;

    [Id(6)]
    public bool OmitsRevision;
}
