using OrleansStore.Diagnostics;

namespace OrleansStore.Storage.Databases;

/// <summary>The options for storage on a database.</summary>
public sealed class DatabaseOptions
{
    /// <summary>
    /// The fraction of <see cref="ClaimDuration"/> by which the clocks of this process and the database may drift apart during one claim. The holder considers
    /// its claim expired this much earlier than the database does.
    /// </summary>
    public const double MaxClockDrift = 0.1;

    /// <summary>
    /// How long a silo's claim lasts after a renewal. Default 3 s; in [0.5 s, 60 s]. It limits how long the buckets of a dead silo are unavailable, and how
    /// long a database outage can last before a silo's buckets stop responding. The claim is renewed three times per duration.
    /// </summary>
    public TimeSpan ClaimDuration { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Whether this silo must be the only one on the database. Default false. If true, the start is refused while another silo keeps renewing its claim.
    /// </summary>
    public bool IsExclusive { get; init; }

    /// <summary>A description of this silo for operators who inspect the claims. At most 200 characters.</summary>
    public required string Owner { get; init; }

    /// <summary>
    /// The maximum bytes of records in one flush. It also limits a single append, and the queue while a flush is in progress. Default 8 MiB; in [4 KiB, 64
    /// MiB]. Appends are throttled when the queue is full.
    /// </summary>
    public int MaxBatchBytes { get; init; } = 8 << 20;

    /// <summary>
    /// How long a call is retried while the database is unreachable, before it fails with a transient error. Default 5 s; positive. Appends are retried
    /// indefinitely and wait in their bounded queue.
    /// </summary>
    public TimeSpan RetryFor { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long closing waits for queued appends. Default 2 s; positive.</summary>
    public TimeSpan ClosePatience { get; init; } = TimeSpan.FromSeconds(2);

    internal TimeSpan RenewalInterval => ClaimDuration / 3;

    internal TimeSpan TrustedDuration => ClaimDuration * (1 - MaxClockDrift);

    /// <summary>How often to check whether an earlier holder is gone.</summary>
    internal TimeSpan PollInterval => ClaimDuration / 30;

    /// <summary>Checks every bound.</summary>
    /// <exception cref="ArgumentException">A property is out of range. The message names every such property and its value.</exception>
    public void Validate()
    {
        List<string> errors = [];
        errors.Require(
            ClaimDuration >= TimeSpan.FromSeconds(0.5) && ClaimDuration <= TimeSpan.FromMinutes(1),
            $"ClaimDuration is {ClaimDuration}; it must be in [0.5 s, 60 s]");
        errors.Require(Owner.Length is > 0 and <= 200, $"Owner has {Owner.Length} characters; it must have 1 to 200");
        errors.Require(MaxBatchBytes is >= 4096 and <= 64 << 20, $"MaxBatchBytes is {MaxBatchBytes}; it must be in [4096, {64 << 20}]");
        errors.Require(RetryFor > TimeSpan.Zero, $"RetryFor is {RetryFor}; it must be positive");
        errors.Require(ClosePatience > TimeSpan.Zero, $"ClosePatience is {ClosePatience}; it must be positive");
        errors.ThrowIfAny();
    }
}
