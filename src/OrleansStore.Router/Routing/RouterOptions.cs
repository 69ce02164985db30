using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Access;

namespace OrleansStore.Service.Routing;

/// <summary>The timeouts, retry policy and limits of a router.</summary>
public sealed record RouterOptions
{
    /// <summary>
    /// The longest timeout that a caller may use. Default 1 minute; above 0. It bounds the lifetime of attempts, so buckets must remember requests for longer.
    /// </summary>
    public TimeSpan MaxTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The initial timeout of an attempt at a presumed leader, doubled after each timeout. Default 2 s. A shorter value finds a new leader sooner if no link
    /// reports the old one's failure, but sends more retries to a leader that is only slow.
    /// </summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The initial timeout of an attempt when no leader is known. The replica may be waiting for an election. Default 750 ms; at most
    /// <see cref="AttemptTimeout"/>.
    /// </summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromMilliseconds(750);

    /// <summary>
    /// How long before the caller's deadline replicas give up, so that their refusal arrives in time. The refusal turns an unknown outcome into a definite
    /// failure. At most a fifth of the caller's timeout is used. Default 400 ms, which exceeds a tick plus a round trip.
    /// </summary>
    public TimeSpan AnswerMargin { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The first backoff interval after every replica was tried. It doubles each time, and the pause is picked from its upper half. Default 10 ms.
    /// </summary>
    public TimeSpan FirstRetryDelay { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest pause, apart from one that a replica asks for. Default 250 ms.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How often a throttled request is retried before it fails. Default 8. The limit does not apply if an attempt may be in flight, or to a write to one
    /// bucket that has more than a quarter of its time left.
    /// </summary>
    public int MaxThrottledRetries { get; init; } = 8;

    /// <summary>How often a write whose session turns out to have ended is tried in a new one. Default 3.</summary>
    public int MaxSessionRenewals { get; init; } = 3;

    /// <summary>The most running and waiting requests. A quarter more is kept for callers that have few, and the rest are throttled. Default 8,192.</summary>
    public int MaxInFlight { get; init; } = 8192;

    /// <summary>The most scans at a time; more wait. Default 16. A scan that returns values holds up to about three pages of them.</summary>
    public int MaxScans { get; init; } = 16;

    /// <summary>
    /// The maximum number of buckets that a scan reads concurrently. Default 64, so that hibernating buckets wake in parallel and share their fsyncs.
    /// Concurrent scans divide this number, down to 16 each, so that they do not delay other requests for long.
    /// </summary>
    public int ScanParallelism { get; init; } = 64;

    /// <summary>The minimum parallelism of a scan, however many others run; at most <see cref="ScanParallelism"/>.</summary>
    internal int SharedScanParallelism => Math.Min(16, ScanParallelism);

    /// <summary>The most unanswered writes of a session. Default 1,024; at most what the buckets allow.</summary>
    public int SessionWindow { get; init; } = 1024;

    /// <summary>How many sessions with a bucket may be made at once, and how many are kept. Default 16.</summary>
    public int MaxSessionsPerBucket { get; init; } = 16;

    /// <summary>
    /// The minimum time between new sessions with a bucket after that burst. Default 1 s. Every write with an unknown outcome retires a session, so this bounds
    /// the number that a bucket must remember.
    /// </summary>
    public TimeSpan SessionInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The retry delay that is suggested to a caller that hit a limit or found no leader. Default 50 ms.</summary>
    public TimeSpan ThrottleDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The limits that the store's buckets were created with.</summary>
    public BucketLimits Limits { get; init; } = BucketLimits.Default;

    /// <summary>The settings of access control.</summary>
    internal AccessOptions Access { get; init; } = new();

    /// <summary>Whether the process counts the jobs of queues for its metrics. The hosts of servers set it.</summary>
    internal bool CountsQueues { get; init; }

    /// <summary>Whether a request on a queue may replace the store's time. Only a store for tests sets it.</summary>
    public bool AllowsTestTime { get; init; }

    /// <summary>
    /// The idle time after which the router retires a session. It is half of the buckets' limit, because their clocks may differ and a request may be in flight
    /// for <see cref="MaxTimeout"/>.
    /// </summary>
    public TimeSpan SessionRenewal => Limits.SessionIdleTimeout / 2;

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        var mistakes = new List<string>(Limits.FindErrors());
        RequirePositive(nameof(MaxTimeout), MaxTimeout);
        RequirePositive(nameof(ProbeTimeout), ProbeTimeout);
        RequirePositive(nameof(FirstRetryDelay), FirstRetryDelay);
        RequirePositive(nameof(SessionInterval), SessionInterval);
        RequirePositive(nameof(ThrottleDelay), ThrottleDelay);
        RequireCount(nameof(MaxInFlight), MaxInFlight);
        RequireCount(nameof(MaxScans), MaxScans);
        RequireCount(nameof(ScanParallelism), ScanParallelism);
        RequireCount(nameof(SessionWindow), SessionWindow);
        RequireCount(nameof(MaxSessionsPerBucket), MaxSessionsPerBucket);
        Require(AnswerMargin >= TimeSpan.Zero, $"AnswerMargin = {AnswerMargin} must not be negative.");
        Require(MaxThrottledRetries >= 0, $"MaxThrottledRetries = {MaxThrottledRetries} must not be negative.");
        Require(MaxSessionRenewals >= 0, $"MaxSessionRenewals = {MaxSessionRenewals} must not be negative.");
        Require(AttemptTimeout >= ProbeTimeout, $"AttemptTimeout = {AttemptTimeout} must not be below ProbeTimeout = {ProbeTimeout}.");
        Require(MaxRetryDelay >= FirstRetryDelay, $"MaxRetryDelay = {MaxRetryDelay} must not be below FirstRetryDelay = {FirstRetryDelay}.");
        RequireRelations();
        return mistakes;

        void RequireRelations()
        {
            Require(
                SessionWindow <= Limits.MaxUnansweredPerSession,
                $"SessionWindow = {SessionWindow} must not be above the buckets' MaxUnansweredPerSession = {Limits.MaxUnansweredPerSession}.");
            var lifetime = Limits.SessionIdleTimeout - Limits.AllowedClockLead;
            Require(
                SessionRenewal + MaxTimeout <= lifetime,
                $"SessionRenewal + MaxTimeout = {SessionRenewal + MaxTimeout} must not be above " +
                $"the buckets' SessionIdleTimeout - AllowedClockLead = {lifetime}.");
            Require(MaxTimeout < Limits.KeyRetention, $"MaxTimeout = {MaxTimeout} must be below the buckets' KeyRetention = {Limits.KeyRetention}.");
            var sessions = SessionInterval > TimeSpan.Zero ? MaxSessionsPerBucket + Math.Ceiling(Limits.SessionIdleTimeout / SessionInterval) : 0;
            Require(
                sessions <= Limits.MaxSessions / 4,
                $"MaxSessionsPerBucket and SessionInterval let a router open {sessions} sessions within their lifetime, " +
                $"which is above a quarter of the buckets' MaxSessions = {Limits.MaxSessions}.");
        }

        void RequirePositive(string name, TimeSpan value) => Require(value > TimeSpan.Zero, $"{name} = {value} must be above 0.");

        void RequireCount(string name, int value) => Require(value > 0, $"{name} = {value} must be above 0.");

        void Require(bool condition, string mistake)
        {
            if (!condition)
            {
                mistakes.Add(mistake);
            }
        }
    }
}
