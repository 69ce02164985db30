namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>The result of a transaction step in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.step")]
internal struct StepResultSurrogate
{
    [Id(0)]
    public StoreRecord[] Records;

    [Id(1)]
    public long? Number;

    [Id(2)]
    public bool HasMore;

    [Id(3)]
    public bool IsCompacted;
}
