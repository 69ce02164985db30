using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>How busy the clients of a run are: how many there are, and when they rest.</summary>
internal sealed class SimPace
{
    // One in so many goes on while the others rest: what wakes then is a single bucket.
    private const int RestlessOneIn = 8;
    private const int DenseClients = 24;

    private static readonly TimeSpan BurstInterval = TimeSpan.FromMilliseconds(50);

    private readonly SplitMix64 _random;
    private TimeSpan _restFrom;
    private TimeSpan _restEnd;

    private SimPace(int clients, SplitMix64 random) => (Clients, _random) = (clients, random);

    public int Clients { get; }

    /// <inheritdoc cref="SimFaults.IsDense"/>
    public bool IsDense { get; private init; }

    /// <summary>Many clients or few, who rest together at times: buckets fall asleep then, and are all wanted at once afterwards.</summary>
    public static SimPace Draw(SimFaults faults)
    {
        var random = new SplitMix64(faults.Seed ^ 0xD1B5_4A32_D192_ED03);
        return new SimPace(faults.IsDense ? DenseClients : faults.IsLong ? 4 + random.Next(21) : 1 + random.Next(3), random) { IsDense = faults.IsDense };
    }

    /// <summary>Returns the time until the clients of a dense run all begin their next operations.</summary>
    public static TimeSpan UntilBurst(TimeSpan now) => BurstInterval - new TimeSpan(now.Ticks % BurstInterval.Ticks);

    /// <summary>How long a client rests that wants to go on now. Time must not go back from one call to the next.</summary>
    public TimeSpan RestAt(TimeSpan now)
    {
        while (now >= _restEnd)
        {
            _restFrom = _restEnd + TimeSpan.FromMilliseconds(1_000 + _random.Next(9_000));
            _restEnd = _restFrom + TimeSpan.FromMilliseconds(500 + _random.Next(6_000));
        }

        return IsDense || now < _restFrom || _random.Next(RestlessOneIn) == 0 ? TimeSpan.Zero : _restEnd - now;
    }
}
