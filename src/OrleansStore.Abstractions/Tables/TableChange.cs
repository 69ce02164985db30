namespace OrleansStore.Tables;

/// <summary>One entry of a new table. Its memory is valid until the next change is enumerated.</summary>
/// <param name="Key">The section and the key, at most <see cref="MaxKeyBytes"/> bytes.</param>
/// <param name="Value">The value, which is empty for a removal.</param>
/// <param name="Weight">1 if the change creates the key, and -1 if it removes it. It is 0 if it replaces the value, or if the section is not counted.</param>
internal readonly record struct TableChange(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, int Weight)
{
    public const int MaxKeyBytes = 2048;

    /// <summary>A last part of the value, which <see cref="Value"/> lacks. The basis of the flush must have it as the separated value of its origin.</summary>
    public ValuePart? Omitted { get; init; }
}
