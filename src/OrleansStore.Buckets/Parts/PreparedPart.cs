namespace OrleansStore.Buckets.Parts;

/// <summary>A part for which a bucket has voted yes.</summary>
/// <param name="Part">The part to commit once all buckets have voted yes.</param>
/// <param name="SettleAt">The bucket time from which parties other than the sender may force an outcome.</param>
internal sealed record PreparedPart(TransactionPart Part, WallTime SettleAt)
{
    /// <summary>The bucket time of the vote.</summary>
    public WallTime Since => SettleAt + -Part.Patience;
}
