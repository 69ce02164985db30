namespace OrleansStore.Cli.Transfer;

/// <summary>The options of <c>ostore import</c>.</summary>
internal sealed record ImportOptions
{
    public ImportFormat Format { get; init; } = ImportFormat.Auto;

    /// <summary>How many batches of records are written at a time; at least 1.</summary>
    public int Callers { get; init; } = 1;

    /// <summary>How many lines at the start of the file are left out.</summary>
    public long Skip { get; init; }

    /// <summary>Whether existing records are left alone.</summary>
    public bool OnlyIfAbsent { get; init; }

    /// <summary>Whether the records of queues are imported even if their jobs may have been completed.</summary>
    public bool WithJobs { get; init; }

    /// <summary>The only keyspace or Consul namespace of the file that is imported; null for all.</summary>
    public string? From { get; init; }

    /// <summary>Whether a file that is only a part of an export is accepted.</summary>
    public bool AllowsPartial { get; init; }

    /// <summary>The expiry of the records that had a lease or a session in etcd or Consul; null to refuse them.</summary>
    public WallTime? LeasesEnd { get; init; }

    /// <summary>Whether keyspaces are created without the settings that name datacenters.</summary>
    public bool UsesDefaultPlacement { get; init; }

    /// <summary>Whether the revisions of a keyspace are advanced before exported records are written to it.</summary>
    public bool AdvancesRevisions { get; init; } = true;
}
