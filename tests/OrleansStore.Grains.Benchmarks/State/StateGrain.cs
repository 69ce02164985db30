using System.Diagnostics;

namespace OrleansStore.Grains.Benchmarks.State;

public sealed class StateGrain([PersistentState("state")] IPersistentState<Payload> state) : Grain, IStateGrain
{
    private const int Characters = 256;

    private int _writes;

    public async Task<List<double>> RunAsync(bool writes, TimeSpan duration)
    {
        List<double> latencies = [];
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < duration;)
        {
            var before = Stopwatch.GetTimestamp();
            var expected = state.State.Text = writes ? $"{++_writes}".PadLeft(Characters, 'v') : state.State.Text;
            await (writes ? state.WriteStateAsync() : state.ReadStateAsync());
            latencies.Add(Stopwatch.GetElapsedTime(before).TotalMilliseconds);
            if (!state.RecordExists || state.State.Text != expected)
            {
                throw new InvalidOperationException("The provider did not return the state that was written last.");
            }
        }

        return latencies;
    }
}
