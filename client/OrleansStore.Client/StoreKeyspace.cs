namespace OrleansStore.Client;

/// <summary>A named set of keys with buckets of its own.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its number, which is never used again, also where the name is.</param>
/// <param name="Buckets">How many buckets it has, for ever. With one there is one order over all its keys, and ranges in transactions need no partition key.</param>
/// <param name="Primary">The datacenter that leads its buckets; null where they are spread over all.</param>
/// <param name="IsDeleting">Whether it is being deleted, and serves nobody any more.</param>
public sealed record StoreKeyspace(string Name, long Id, int Buckets, string? Primary, bool IsDeleting)
{
    /// <summary>The name of the keyspace that every store has from the beginning.</summary>
    public const string DefaultName = "default";

    /// <summary>Whether <see cref="Primary"/> moves to where most requests come from.</summary>
    public bool FollowsCallers { get; init; }

    /// <summary>What differs from a keyspace without a policy.</summary>
    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>What it holds; only from <see cref="HttpStore.MeasureKeyspaceAsync"/>.</summary>
    public KeyspaceUsage? Usage { get; init; }
}
