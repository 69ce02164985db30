namespace OrleansStore.Discovery.Model;

/// <summary>The limits of the registry. Lengths count UTF-16 characters.</summary>
internal static class RegistryLimits
{
    /// <summary>The longest name of a service, address or metadata key, in UTF-8 bytes.</summary>
    public const int MaxNameBytes = 255;

    /// <summary>The longest name of a node, and id of an instance or check, in UTF-8 bytes. A key holds two of them.</summary>
    public const int MaxIdBytes = 480;

    public const int MaxTags = 256;
    public const int MaxTagLength = 1024;
    public const int MaxMetadataEntries = 64;
    public const int MaxMetadataValueLength = 512;
    public const int MaxWeight = 65_535;

    /// <summary>The longest output, note, URL, header value or request body of a check.</summary>
    public const int MaxOutputLength = 4096;

    /// <summary>The largest stored size of one node, instance or check.</summary>
    public const int MaxRecordBytes = 64 * 1024;

    /// <summary>The most checks of one instance, of a node itself, and in one registration. Maintenance mode does not count.</summary>
    public const int MaxChecks = 32;

    /// <summary>The most instances and nodes on which an alias check depends, directly and through other aliases.</summary>
    public const int MaxAliasTargets = 64;

    /// <summary>The most instances of one node.</summary>
    public const int MaxNodeInstances = 5000;

    /// <summary>The most nodes, instances and checks together. Every process holds them in memory.</summary>
    public const int MaxItems = 200_000;

    /// <summary>The most queries that wait for a change in one process.</summary>
    public const int MaxWaitingQueries = 20_000;

    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(11);

    /// <summary>The longest time to live or interval of a check.</summary>
    public static readonly TimeSpan MaxPeriod = TimeSpan.FromDays(1);

    public static readonly TimeSpan MaxProbeTimeout = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan MaxDeregisterAfter = TimeSpan.FromDays(30);
}
