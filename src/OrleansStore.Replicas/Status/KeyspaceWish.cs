namespace OrleansStore.Service.Status;

/// <summary>The specification of a keyspace. An omitted setting keeps its current value, or gets the default in a new keyspace.</summary>
/// <param name="Name">Its name.</param>
public sealed record KeyspaceWish(string Name)
{
    /// <summary>The <see cref="Primary"/> value that lets the ring spread the leaders.</summary>
    public const string Ring = "ring";

    /// <summary>The <see cref="Primary"/> value for the datacenter that receives the request.</summary>
    public const string Here = "here";

    /// <summary>The <see cref="Primary"/> value that follows the datacenter from which most requests come.</summary>
    public const string FollowCallers = "follow-callers";

    /// <summary>The <see cref="Primary"/> value that starts like <see cref="Ring"/>, and lets the leaders follow a sustained load.</summary>
    internal const string Automatic = "auto";

    /// <summary>The number of buckets before any split, a power of two. With one bucket, the changes of all keys are totally ordered.</summary>
    /// <remarks>A keyspace that is created without it grows: it behaves like one of 64 buckets, and uses as many of them as it needs.</remarks>
    public int? Buckets { get; init; }

    /// <summary>The number of buckets with which a new keyspace starts to grow, a power of two up to 64. It is ignored for an existing one.</summary>
    public int? BucketsInUse { get; init; }

    /// <summary>The name of the datacenter that is to lead its buckets, or <see cref="Ring"/>, <see cref="Here"/> or <see cref="FollowCallers"/>.</summary>
    public string? Primary { get; init; }

    /// <summary>
    /// The <see cref="KeyspaceStatus.Changed"/> epoch that the keyspace must have. <see cref="Epoch.None"/> requires that the keyspace does not exist; null
    /// sets no condition.
    /// </summary>
    public Epoch? Expected { get; init; }

    /// <summary>Whether the keyspace must already exist.</summary>
    public bool MustExist { get; init; }

    /// <summary>Whether it goes on following its callers although <see cref="Primary"/> names a datacenter.</summary>
    public bool KeepsFollowing { get; init; }

    /// <summary>The policy settings to change.</summary>
    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>Changes the versioned directories. It may be called several times.</summary>
    internal Func<VersionRules, VersionRules>? ChangeVersions { get; init; }
}
