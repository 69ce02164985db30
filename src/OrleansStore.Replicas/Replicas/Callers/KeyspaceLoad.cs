namespace OrleansStore.Service.Replicas.Callers;

/// <summary>Compares the load of this datacenter on one keyspace with that of the others, and decides where the leaders should be. Does no IO.</summary>
/// <remarks>
/// A datacenter decides only whether it claims the leaders itself, and the others follow its claim. Silos whose counts differ therefore do not pass leaders
/// back and forth. Time is counted in windows of one second.
/// <para>Silos exchange their request counts in each window. A claim is not stored.</para>
/// </remarks>
internal sealed class KeyspaceLoad(DatacenterId local)
{
    // Fewer requests in a window say too little about where the callers are.
    private const int MinRequests = 5;

    // This is below two thirds, so that a share of two thirds passes in every window despite its noise.
    private const double ShareToClaim = 0.6;
    private const double ShareToKeep = 0.45;

    private const int WindowsToClaim = 5;
    private const int WindowsToRelease = 3;
    private const int QuietWindowsToRelease = 60;
    private const int ClaimLifetime = 3;

    // The windows of the silos are not aligned, so these sums are halved after each window instead of being reset.
    private double _here;
    private double _everywhere;

    private long _requestsInWindow;
    private int _windowsAhead;
    private int _windowsBehind;
    private int _quietWindows;
    private int _claimAge;

    /// <summary>The datacenter that should lead; <see cref="DatacenterId.None"/> if the ring decides.</summary>
    public DatacenterId Claimant { get; private set; }

    /// <summary>Whether there is nothing left to remember.</summary>
    public bool IsIdle => Claimant == DatacenterId.None && _everywhere < 1 && _windowsAhead == 0;

    /// <summary>Adds the report of any silo, including this one.</summary>
    public void Add(DatacenterId from, int requests, bool claimsLeaders)
    {
        _requestsInWindow += requests;
        _everywhere += requests;
        _here += from == local ? requests : 0;

        // Two datacenters can both claim while they do not hear each other. The lower number then wins.
        if (claimsLeaders && (Claimant == DatacenterId.None || from <= Claimant))
        {
            (Claimant, _claimAge) = (from, 0);
        }
    }

    /// <summary>Ends a window, and returns whether this datacenter claims the leaders.</summary>
    public bool EndWindow()
    {
        var isBusy = _requestsInWindow >= MinRequests;
        _quietWindows = isBusy ? 0 : _quietWindows + 1;

        // Quiet windows only pause the count, so that short bursts add up.
        _windowsAhead = _quietWindows >= QuietWindowsToRelease || _here < ShareToClaim * _everywhere ? 0 : _windowsAhead + (isBusy ? 1 : 0);
        _windowsBehind = _here >= ShareToKeep * _everywhere ? 0 : _windowsBehind + (isBusy ? 1 : 0);
        (_here, _everywhere, _requestsInWindow) = (_here / 2, _everywhere / 2, 0);
        if (++_claimAge > ClaimLifetime)
        {
            Claimant = DatacenterId.None;
        }

        return Claimant == local ? _windowsBehind < WindowsToRelease && _quietWindows < QuietWindowsToRelease : _windowsAhead >= WindowsToClaim;
    }
}
