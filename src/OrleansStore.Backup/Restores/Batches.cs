namespace OrleansStore.Backup.Restores;

/// <summary>Divides a sequence whose items differ in size.</summary>
internal static class Batches
{
    /// <summary>Ends each batch with the item that reaches a size. The list is valid until the caller asks for the next one.</summary>
    public static async IAsyncEnumerable<List<T>> InBatchesAsync<T>(this IAsyncEnumerable<T> items, int fullSize, Func<T, int> sizeOf)
    {
        var (batch, size) = (new List<T>(), 0);
        await foreach (var item in items)
        {
            batch.Add(item);
            size += sizeOf(item);
            if (size >= fullSize)
            {
                yield return batch;
                batch.Clear();
                size = 0;
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }
}
