namespace OrleansStore.Service.Routing.Routes;

/// <summary>Gives transactions their age by the time of the buckets, if the local clock differs from it. Safe for concurrent use.</summary>
/// <remarks>
/// Older transactions get contested keys first, so a router with a slow clock would starve all others. A datacenter with a wrong clock leads no bucket, so
/// the time in a vote is right.
/// </remarks>
internal sealed class AgeClock
{
    // A vote is a round trip old when it arrives. A smaller error only lets a transaction pass those that have waited for less than this.
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(500);

    private long _leadTicks;

    /// <summary>Records how far the time in a vote is ahead of the local clock.</summary>
    public void Observe(TimeSpan lead) => Volatile.Write(ref _leadTicks, lead.Duration() > Tolerance ? lead.Ticks : 0);

    /// <summary>Returns 48 bits of time, followed by 16 random bits that break ties.</summary>
    public ulong Create(WallTime wall, IRandomSource random) =>
        ((ulong)(wall + TimeSpan.FromTicks(Volatile.Read(ref _leadTicks))).UnixMilliseconds << 16) | (ushort)random.NextUInt64();
}
