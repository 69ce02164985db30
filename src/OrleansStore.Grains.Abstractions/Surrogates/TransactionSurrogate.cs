namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>A transaction in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.transaction")]
internal struct TransactionSurrogate
{
    // Null in an extended transaction: a silo of the first releases would perform a part of it, and so fails instead.
    [Id(0)]
    public Guard[]? Guards;

    [Id(1)]
    public Operation[] Operations;

    [Id(2)]
    public Guard[]? ExtendedGuards;

    [Id(3)]
    public Operation[]? Otherwise;

    // Only where a step names its keyspace. Both other lists of guards are null then, so that a silo which would ignore the names fails.
    [Id(4)]
    public Guard[]? SpanningGuards;

    // Of each guard, then of each operation of both branches.
    [Id(5)]
    public string?[]? Keyspaces;
}
