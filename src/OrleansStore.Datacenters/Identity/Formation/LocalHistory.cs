namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>The restore history of this datacenter, and whether its data can be trusted. Safe to read from any thread.</summary>
internal sealed class LocalHistory
{
    /// <summary>The value of <see cref="FormationState.WaitsFor"/> for a datacenter that has lost data.</summary>
    public const string OutdatedText =
        "its data was restored from an older copy or is damaged, so it has lost votes and writes that it acknowledged; " +
        "it will rejoin when every bucket has a majority of members that were not restored";

    private volatile RestoreHistory? _current;
    private volatile string? _suspicion;

    // Invariant: not null while the data directory holds a store.
    public RestoreHistory? Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>The reason why the database may have lost writes; null if there is none.</summary>
    public string? Suspicion
    {
        get => _suspicion;
        set => _suspicion = value;
    }

    /// <summary>
    /// Whether this datacenter has lost data, or may have. It then sends no payloads, because its votes and acknowledgements could contradict earlier ones.
    /// </summary>
    public bool IsSilent => _suspicion is not null || _current?.IsOutdated == true;
}
