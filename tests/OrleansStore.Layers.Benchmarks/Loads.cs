using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Threading.Channels;

namespace OrleansStore.Layers.Benchmarks;

/// <summary>Measures round trips and rates.</summary>
internal sealed class Loads(IStore store)
{
    private const int Callers = 64;

    private readonly string _run = Guid.NewGuid().ToString("N")[..8];
    private int _next;

    public static async Task<TimeSpan> MedianAsync(int count, Func<int, Task> call, Func<Task>? prepare = null)
    {
        List<TimeSpan> times = [];
        for (var i = 0; i < count; i++)
        {
            await (prepare?.Invoke() ?? Task.CompletedTask);
            var start = Stopwatch.GetTimestamp();
            await call(i);
            times.Add(Stopwatch.GetElapsedTime(start));
        }

        // The first third warms up.
        return times.Skip(count / 3).Order().ElementAt(count / 3);
    }

    public async Task MeasureRoundTripsAsync(TimeSpan roundTrip)
    {
        var (members, queue) = (await Signups.OpenAsync(store, _run), store.Queue<int>(_run));
        await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => PutAsync(members)));
        var started = Channel.CreateUnbounded<int>();
        using var stop = new CancellationTokenSource();
        var worker = queue.ProcessAsync((job, _) => started.Writer.WriteAsync(job.Value, default).AsTask(), new() { Concurrency = 8 }, stop.Token);
        Print("plain put", await MedianAsync(18, _ => PlainPutAsync()));
        Print("put of a new document", await MedianAsync(18, _ => PutAsync(members)));
        Print("put that changes both entries", await MedianAsync(18, i => members.PutAsync($"{i + 1}", new Member($"{i}@other", "red")).AsTask()));
        Print("page of 20", await MedianAsync(18, _ => members.By("team").Equal("blue").PageAsync(20).AsTask()));
        Print("from enqueuing to an idle handler", await MedianAsync(
            18, i => Task.WhenAll(queue.EnqueueAsync(i).AsTask(), started.Reader.ReadAsync().AsTask()), prepare: () => Task.Delay(roundTrip * 2)));
        await stop.CancelAsync();
        await worker;

        void Print(string name, TimeSpan time) => Console.WriteLine($"{name}: {time / roundTrip:F2} round trips");
    }

    /// <summary>Runs the loads in turn, and prints the median of their ratios, because the speed of the machine drifts.</summary>
    public async Task MeasureRatesAsync(TimeSpan duration)
    {
        var (members, queue, slots) = (await Signups.OpenAsync(store, _run), store.Queue<int>(_run), new SemaphoreSlim(0));
        using var completions = Listen("orleansstore.queue.attempts", () => slots.Release());
        using var stop = new CancellationTokenSource();
        var worker = queue.ProcessAsync((_, _) => Task.CompletedTask, new() { Concurrency = Callers }, stop.Token);
        List<(double Plain, double Documents, double Jobs)> rounds = [];
        for (var round = 0; round < 4; round++)
        {
            rounds.Add((await RateAsync(PlainPutAsync), await RateAsync(() => PutAsync(members)), await RateAsync(RunJobAsync)));
        }

        await stop.CancelAsync();
        await worker;
        Console.WriteLine($"plain puts: {Median(each => each.Plain):F0}/s");
        Console.WriteLine($"documents: {Median(each => each.Documents):F0}/s, {Median(each => each.Documents / each.Plain):F2} of plain puts");
        Console.WriteLine($"jobs: {Median(each => each.Jobs):F0}/s, {Median(each => each.Jobs / each.Plain):F2} of plain puts");

        double Median(Func<(double Plain, double Documents, double Jobs), double> figure) => rounds.Skip(1).Select(figure).Order().ElementAt(1);

        async Task RunJobAsync()
        {
            await queue.EnqueueAsync(1);
            await slots.WaitAsync();
        }

        async Task<double> RateAsync(Func<Task> call)
        {
            var (start, count) = (Stopwatch.GetTimestamp(), 0);
            await Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
            {
                for (; Stopwatch.GetElapsedTime(start) < duration; Interlocked.Increment(ref count))
                {
                    await call();
                }
            }));
            return count / Stopwatch.GetElapsedTime(start).TotalSeconds;
        }
    }

    private static MeterListener Listen(string name, Action counted)
    {
        var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, _, _, _) => counted());
        listener.Start();
        return listener;
    }

    private async Task PlainPutAsync() =>
        await store.PutTextAsync($"{_run}/{Interlocked.Increment(ref _next)}", """{"Email":"123456@example.org","Team":"blue","Visits":0}""")
            .ThrowIfNotApplied();

    private async Task PutAsync(DocumentCollection<Member> members)
    {
        var id = Interlocked.Increment(ref _next);
        await members.PutAsync($"{id}", new Member($"{id}@example.org", "blue"));
    }
}
