namespace OrleansStore.Buckets.Tables;

/// <summary>Removes or changes any number of stored items, without naming them.</summary>
internal interface ISweepRule
{
    /// <summary>Returns the same array if the rule does not select an item, null if it removes it, and otherwise a new item with the same key.</summary>
    byte[]? Apply(byte[] item);
}
