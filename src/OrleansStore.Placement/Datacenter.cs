namespace OrleansStore.Placement;

/// <summary>One failure domain of the store.</summary>
/// <param name="Id">Its number: not <see cref="DatacenterId.None"/>, and never that of another datacenter, past or present, of the same store.</param>
/// <param name="Name">
/// 1 to <see cref="MaxNameLength"/> ASCII letters, digits, <c>-</c> and <c>_</c>, starting with a letter or digit. It must be unique regardless of case,
/// because it names a folder.
/// </param>
/// <param name="Weight">Its share of the buckets relative to the other datacenters, in [1, <see cref="MaxWeight"/>].</param>
public sealed record Datacenter(DatacenterId Id, string Name, int Weight = 1)
{
    /// <summary>The most characters a name may have.</summary>
    public const int MaxNameLength = 63;

    /// <summary>The largest weight.</summary>
    public const int MaxWeight = 10_000;

    /// <summary>The most characters an address may have.</summary>
    public const int MaxAddressLength = 255;

    /// <summary>Whether it is being drained. It is still linked and votes, but its replicas are being moved away.</summary>
    public bool IsDraining { get; init; }

    /// <summary>
    /// The address at which peers reach it, as printable ASCII in the engine's format. Null if the address comes from each datacenter's settings, as it does
    /// for the founding datacenters.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>
    /// Its region, with the same syntax as a name, or null if it is a region by itself. Replicas of a bucket are placed in different regions if possible.
    /// </summary>
    public string? Region { get; init; }
}
