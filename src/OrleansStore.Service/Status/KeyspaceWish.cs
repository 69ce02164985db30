namespace OrleansStore.Service.Status;

/// <summary>How a keyspace is to be. What is not said stays as it is; a new one gets what is usual.</summary>
/// <param name="Name">Its name.</param>
public sealed record KeyspaceWish(string Name)
{
    /// <summary>What <see cref="Primary"/> says for a keyspace whose buckets the ring spreads.</summary>
    public const string Ring = "ring";

    /// <summary>What <see cref="Primary"/> says for the datacenter that is asked.</summary>
    public const string Here = "here";

    /// <summary>What <see cref="Primary"/> says for the datacenter that most requests come from, whichever that is.</summary>
    public const string FollowCallers = "follow-callers";

    /// <summary>How many buckets it has: a power of two. With one there is one order over all its keys. It never changes.</summary>
    public int? Buckets { get; init; }

    /// <summary>The name of the datacenter that is to lead its buckets, or <see cref="Ring"/>, <see cref="Here"/> or <see cref="FollowCallers"/>.</summary>
    public string? Primary { get; init; }

    /// <summary>The <see cref="KeyspaceStatus.Changed"/> that it must have for the change to be made; <see cref="Epoch.None"/>: there must be none of that name yet; null: whatever there is.</summary>
    public Epoch? Expected { get; init; }

    /// <summary>Whether there must be one of that name already.</summary>
    public bool MustExist { get; init; }

    /// <summary>Whether it goes on following its callers although <see cref="Primary"/> names a datacenter.</summary>
    public bool KeepsFollowing { get; init; }

    /// <summary>What changes in its policy.</summary>
    public KeyspacePolicy Policy { get; init; } = new();
}
