namespace OrleansStore.Client;

/// <summary>A named set of keys with buckets of its own.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its number, which is never reused, even if the name is.</param>
/// <param name="Buckets">
/// The number of buckets, which splits can raise. With one bucket, all changes have one order, and ranges in transactions need no partition key.
/// </param>
/// <param name="Primary">The datacenter that leads its buckets; null if they are spread over all.</param>
/// <param name="IsDeleting">Whether the keyspace is being deleted and no longer serves requests.</param>
public sealed record StoreKeyspace(string Name, long Id, int Buckets, string? Primary, bool IsDeleting)
{
    /// <summary>The name of the keyspace that every store has from the beginning.</summary>
    public const string DefaultName = "default";

    /// <summary>How many of its <see cref="Buckets"/> a growing keyspace uses; null for a keyspace that was created with a count.</summary>
    public int? BucketsInUse { get; init; }

    /// <summary>Whether <see cref="Primary"/> moves to the datacenter that most requests come from.</summary>
    public bool FollowsCallers { get; init; }

    /// <summary>Whether a backup is being restored into the keyspace. It serves no records until that has ended.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>The policy settings that differ from the defaults.</summary>
    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>The size of the keyspace. Only <see cref="HttpStore.MeasureKeyspaceAsync"/> sets it.</summary>
    public KeyspaceUsage? Usage { get; init; }

    /// <summary>The number of buckets after the running split; null if none is running.</summary>
    internal int? SplittingTo { get; init; }
}
