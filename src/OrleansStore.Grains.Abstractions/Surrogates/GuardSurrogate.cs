namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>A guard in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.guard")]
internal struct GuardSurrogate
{
    [Id(0)]
    public GuardKind Kind;

    [Id(1)]
    public StoreKey Key;

    [Id(2)]
    public ulong[] Revisions;

    [Id(3)]
    public byte[] Value;

    [Id(4)]
    public CompareField Field;

    [Id(5)]
    public CompareOperator Operator;

    [Id(6)]
    public ulong Number;

    [Id(7)]
    public byte[]? Start;

    [Id(8)]
    public byte[]? End;
}
