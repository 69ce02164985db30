namespace OrleansStore.Service.Work;

/// <summary>Runs the many small steps of one request together, so that their round trips overlap. Safe for concurrent use.</summary>
/// <remarks>Each step takes a request slot. A request therefore has only a few workers of its own, and borrows the rest from a shared pool.</remarks>
/// <param name="spareWorkers">The size of the pool.</param>
internal sealed class FanOut(int spareWorkers)
{
    /// <summary>The number of steps that a request can always run at a time.</summary>
    public const int OwnWorkers = 64;

    private int _borrowed;

    /// <summary>An instance without a pool, for steps whose size is unknown.</summary>
    public static FanOut Narrow { get; } = new(0);

    /// <summary>Calls a function for each index, in ascending order and without waiting for the earlier calls.</summary>
    public Task ForEachAsync(int count, Func<int, Task> run)
    {
        var next = -1;
        return Task.WhenAll(Enumerable.Range(0, Math.Min(count, OwnWorkers)).Select(worker => WorkAsync(borrows: worker == OwnWorkers - 1)));

        async Task WorkAsync(bool borrows)
        {
            List<Task> helpers = [];
            try
            {
                for (var index = Interlocked.Increment(ref next); index < count; index = Interlocked.Increment(ref next))
                {
                    var step = run(index);
                    while (borrows && Volatile.Read(ref next) + 1 < count && TryBorrow())
                    {
                        helpers.Add(HelpAsync());
                    }

                    await step;
                }
            }
            finally
            {
                await Task.WhenAll(helpers);
            }
        }

        async Task HelpAsync()
        {
            try
            {
                await WorkAsync(borrows: false);
            }
            finally
            {
                Interlocked.Decrement(ref _borrowed);
            }
        }
    }

    private bool TryBorrow()
    {
        if (Interlocked.Increment(ref _borrowed) <= spareWorkers)
        {
            return true;
        }

        Interlocked.Decrement(ref _borrowed);
        return false;
    }
}
