namespace OrleansStore.Datacenters.Links;

/// <summary>Decides whether this datacenter's wall clock is the inaccurate one.</summary>
internal static class ClockAgreement
{
    /// <summary>Returns whether the clocks of more than half of the measured peers certainly differ from ours by more than <paramref name="bound"/>.</summary>
    /// <remarks>
    /// If one of three clocks is wrong, that datacenter sees both peers differ and the others see only one of two, so only it stops leading. With a single
    /// measured peer, both sides stop leading: neither knows which clock is wrong, and a wrong time in the log cannot be undone. Measurements of peers that are
    /// down still count, so that losing a third datacenter does not make the remaining two distrust each other's clocks.
    /// </remarks>
    /// <param name="estimates">One estimate per peer, or null for a peer that has not been measured.</param>
    /// <param name="bound">The largest tolerated skew. Must be positive.</param>
    public static bool IsOwnClockOff(ReadOnlySpan<ClockEstimate?> estimates, TimeSpan bound)
    {
        var (measured, beyond) = (0, 0);
        foreach (var estimate in estimates)
        {
            measured += estimate is null ? 0 : 1;
            beyond += estimate?.IsBeyond(bound) == true ? 1 : 0;
        }

        return 2 * beyond > measured;
    }
}
