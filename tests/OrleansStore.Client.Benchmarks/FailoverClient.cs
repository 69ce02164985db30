using System.Diagnostics;

namespace OrleansStore.Client.Benchmarks;

/// <summary>The client of the scenario <c>failover</c>. It holds a lock of 30 s, and watches its own puts, with default options.</summary>
internal static class FailoverClient
{
    /// <summary>Measures from the first line of the standard input to its end.</summary>
    public static async Task<string> RunAsync(string[] endpoints)
    {
        using var store = new HttpStore(StoreClientOptions.For(endpoints));
        var (key, puts, events) = ($"client-{Environment.ProcessId}", new Gaps(), new Gaps());
        await using var held = await store.AcquireLockAsync(key, new LockOptions { TimeToLive = TimeSpan.FromSeconds(30) });
        var (writing, watching) = (WriteAsync(), WatchAsync());

        await Console.In.ReadLineAsync();
        (puts, events) = (new(), new());
        await Console.In.ReadToEndAsync();
        return FormattableString.Invariant($"{puts.Note().TotalSeconds:0.0} s, {events.Note().TotalSeconds:0.0} s")
            + (writing.IsCompleted ? $", failed: {writing.Exception}" : "") + (watching.IsCompleted ? ", lost its watch" : "")
            + (held.HandleLostToken.IsCancellationRequested ? ", lost its lock" : "");

        async Task WriteAsync()
        {
            for (; ; await Task.Delay(100))
            {
                try
                {
                    await store.PutAsync(key, "v").ThrowIfNotApplied();
                    puts.Note();
                }
                catch (StoreException failure)
                {
                    await Console.Error.WriteLineAsync($"A put to {endpoints[0]} failed with {failure.Code}.");
                }
            }
        }

        async Task WatchAsync()
        {
            await foreach (var _ in store.WatchPrefixAsync(key).Where(static next => next.Kind == WatchEventKind.Change))
            {
                events.Note();
            }
        }
    }

    private sealed class Gaps
    {
        private readonly Stopwatch _since = Stopwatch.StartNew();
        private TimeSpan _longest;

        /// <summary>Ends the current gap, and returns the longest one.</summary>
        public TimeSpan Note()
        {
            _longest = _since.Elapsed > _longest ? _since.Elapsed : _longest;
            _since.Restart();
            return _longest;
        }
    }
}
