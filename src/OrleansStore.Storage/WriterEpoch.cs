namespace OrleansStore.Storage;

/// <summary>
/// Numbers the writers of a replica's storage. Each open takes a higher epoch, and writes with a lower one are refused (invariant "one writer per replica").
/// </summary>
/// <param name="Value">The raw number; 0 is no writer.</param>
public readonly record struct WriterEpoch(ulong Value)
{
    /// <summary>The number in decimal.</summary>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
