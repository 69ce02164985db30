namespace OrleansStore.Grains.Access;

/// <summary>Limits the values of a caller's transaction as the other fronts do. A message can hold longer ones.</summary>
internal static class ValueSizes
{
    /// <exception cref="StoreException">A value is too long.</exception>
    public static Transaction Checked(Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (operation.Value.Length > StoreLimits.DefaultMaxValueBytes)
            {
                throw new StoreException(
                    ErrorCode.ValueTooLarge, $"The value has {operation.Value.Length} bytes; at most {StoreLimits.DefaultMaxValueBytes} are allowed.");
            }
        }

        return transaction;
    }
}
