using OrleansStore.Archive.Manifests;
using OrleansStore.Placement;

namespace OrleansStore.Backup.Hosting;

/// <summary>The options of one backup.</summary>
internal sealed record BackupSpec
{
    public const int MaxExcluded = 50;

    /// <summary>The keyspaces to leave out.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>Whether a datacenter without a key may write to a target whose newest backup is encrypted.</summary>
    public bool AllowsPlaintext { get; init; }

    /// <summary>Whether the target may be empty although it had backups.</summary>
    public bool IsNewTarget { get; init; }

    /// <inheritdoc cref="Archive.Writing.RunOptions.IsFull"/>
    public bool IsFull { get; init; }

    /// <summary>The newest backup, if the caller has just seen it and the schedule in the target, under its lock.</summary>
    public BackupId? Newest { get; init; }

    /// <inheritdoc cref="Archive.Writing.RunOptions.IsFrequent"/>
    public bool IsFrequent { get; init; }

    /// <inheritdoc cref="Archive.Writing.RunOptions.IsAutomatic"/>
    public bool IsAutomatic { get; init; }

    /// <inheritdoc cref="Archive.Writing.RunOptions.Runner"/>
    public string? Runner { get; init; }

    /// <exception cref="StoreException">There are too many names, or one is not that of a keyspace that can be left out.</exception>
    public static void CheckExcluded(IReadOnlyList<string> names, Topology topology)
    {
        if (names.Count > MaxExcluded || names.Any(name => name is null or Keyspace.DefaultName || !Keyspace.IsName(name)))
        {
            throw new StoreException(
                ErrorCode.BadRequest, $"Name at most {MaxExcluded} keyspaces to exclude. {Keyspace.DefaultName} cannot be one, because it has the users.");
        }

        if (names.FirstOrDefault(name => topology.FindKeyspace(name) is null) is { } unknown)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The keyspace {unknown} cannot be excluded, because it does not exist.");
        }
    }
}
