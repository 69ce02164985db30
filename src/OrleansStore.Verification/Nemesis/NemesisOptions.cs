using OrleansStore.Client;
using OrleansStore.Diagnostics;
using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Verification.Nemesis;

/// <summary>The settings of a <see cref="NemesisRun"/>. Immutable. <see cref="FindErrors"/> validates them together before use.</summary>
public sealed record NemesisOptions
{
    /// <summary>The maximum number of clients.</summary>
    public const int MaxClients = 4096;

    /// <summary>The maximum length of the key prefix, in characters. It keeps request ids within their length limit.</summary>
    public const int MaxKeyPrefix = 40;

    /// <summary>
    /// The length of the fault phase, at least 1 s. It excludes the throughput measurement before it and the recovery and final reads after it.
    /// </summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The number of clients, in [1, <see cref="MaxClients"/>]. Each runs one operation at a time. They are assigned to the datacenters round-robin.
    /// </summary>
    public int Clients { get; init; } = 64;

    /// <summary>The number of keys in use at a time, in [1, 1,000,000]. Fewer keys cause more conflicts and take longer to check.</summary>
    public int Keys { get; init; } = 256;

    /// <summary>
    /// The total number of operations started per second. It must be above 0 and let each client run at least one operation within <see cref="Duration"/>. Null
    /// uses <see cref="LoadShare"/> of the measured maximum.
    /// </summary>
    public double? Rate { get; init; }

    /// <summary>
    /// The fraction of the measured maximum throughput to use if <see cref="Rate"/> is null, in (0, 1]. A value of 1 skips the measurement and does not limit
    /// the rate.
    /// </summary>
    public double LoadShare { get; init; } = 0.5;

    /// <summary>The kinds of fault to inject.</summary>
    public IReadOnlyCollection<FaultKind> Faults { get; init; } = [];

    /// <summary>
    /// Whether the run fails if one of <see cref="Faults"/> cannot be injected. If false, unsupported kinds are skipped, and so are kinds that do not fit in
    /// the duration, lowest priority first.
    /// </summary>
    public bool RequiresAllFaults { get; init; } = true;

    /// <summary>The timeout of a client call, including all retries, in [1 ms, 60 s].</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time after healing within which every client must receive a response and every datacenter must be ready. Above zero.</summary>
    public TimeSpan RecoveryBound { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The keyspace that the clients use. It must already exist.</summary>
    public string Keyspace { get; init; } = StoreKeyspace.DefaultName;

    /// <summary>
    /// The prefix of every key and request id: 1 to <see cref="MaxKeyPrefix"/> characters of <c>A–Z a–z 0–9 - . _ ~ /</c>. No other run may have used it.
    /// </summary>
    public required string KeyPrefix { get; init; }

    /// <summary>The seed for the random choices of the clients and the fault schedule.</summary>
    public ulong Seed { get; init; }

    /// <summary>The settings with which the run first creates <see cref="Keyspace"/>; null if it exists.</summary>
    internal KeyspaceOptions? NewKeyspace { get; init; }

    /// <summary>The certificates, keys and tokens. Default: none.</summary>
    internal ClusterSecurity Security { get; init; } = ClusterSecurity.None;

    /// <summary>Validates all options.</summary>
    /// <returns>One sentence per error, including the invalid value. Empty if the options are valid.</returns>
    public IReadOnlyList<string> FindErrors()
    {
        List<string> errors = [];
        errors.Require(Duration >= TimeSpan.FromSeconds(1), $"Duration is {Duration}; it must be at least 1 s.");
        errors.Require(Clients is >= 1 and <= MaxClients, $"Clients is {Clients}; it must be in [1, {MaxClients}].");
        errors.Require(Keys is >= 1 and <= 1_000_000, $"Keys is {Keys}; it must be in [1, 1000000].");
        errors.Require(Rate is null or > 0, $"Rate is {Rate}; it must be above 0.");
        errors.Require(
            Rate is not > 0 || Clients / Rate <= Duration.TotalSeconds,
            $"Rate is {Rate}, so each of {Clients} clients would send a request only every {Math.Round(Clients / Rate ?? 0)} s, but Duration is {Duration}. " +
            $"Use fewer clients, or a longer duration.");
        errors.Require(LoadShare is > 0 and <= 1, $"LoadShare is {LoadShare}; it must be in (0, 1].");
        errors.Require(
            CallTimeout >= TimeSpan.FromMilliseconds(1) && CallTimeout <= TimeSpan.FromSeconds(60),
            $"CallTimeout is {CallTimeout}; it must be in [1 ms, 60 s].");
        errors.Require(RecoveryBound > TimeSpan.Zero, $"RecoveryBound is {RecoveryBound}; it must be above zero.");
        errors.Require(
            KeyPrefix.Length is >= 1 and <= MaxKeyPrefix
                && KeyPrefix.All(letter => char.IsAsciiLetterOrDigit(letter) || "-._~/".Contains(letter, StringComparison.Ordinal)),
            $"KeyPrefix is '{KeyPrefix}'; it must have 1 to {MaxKeyPrefix} characters of A–Z a–z 0–9 - . _ ~ /.");
        return errors;
    }
}
