using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Consul.Calls;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Sessions;

/// <summary>The settings of a session. They are stored as JSON, so the names of the properties never change.</summary>
/// <param name="Name">The name that the caller chose; may be empty.</param>
/// <param name="Node">The node of its checks.</param>
/// <param name="TimeToLive">The time to live as the caller wrote it; empty for none.</param>
/// <param name="LockDelay">How long its keys cannot be acquired after it has ended.</param>
/// <param name="Behavior">Whether its keys are released or deleted at its end.</param>
/// <param name="NodeChecks">The checks that end it.</param>
/// <param name="ServiceChecks">Further checks that end it.</param>
internal sealed record SessionSpec(
    string Name, string Node, string TimeToLive, TimeSpan LockDelay, string Behavior, ImmutableArray<string> NodeChecks, ImmutableArray<string> ServiceChecks)
{
    public static readonly TimeSpan MinTimeToLive = TimeSpan.FromSeconds(10);

    private const int MaxTextLength = 1024;
    private const int MaxChecks = 64;
    private const string Release = "release";
    private const string Delete = "delete";

    private static readonly TimeSpan MaxTimeToLive = TimeSpan.FromHours(24);
    private static readonly TimeSpan DefaultLockDelay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan MaxLockDelay = TimeSpan.FromSeconds(60);

    /// <summary>Reads the body of a request to create a session.</summary>
    /// <exception cref="ConsulException">A member is invalid.</exception>
    public static SessionSpec Read(JsonFields body, string callersNode)
    {
        var spec = new SessionSpec(
            body.Text("Name") ?? "",
            body.Text("Node") ?? callersNode,
            body.Text("TTL") ?? "",
            ReadLockDelay(body),
            body.Text("Behavior") ?? Release,
            body.Contains("Checks") || body.Contains("NodeChecks") ? [.. body.Texts("Checks").Union(body.Texts("NodeChecks"))] : [HealthCheck.AgentId],
            [.. body.Objects("ServiceChecks").Select(static check => check.Text("ID") ?? "")]);
        if (Math.Max(spec.Name.Length, spec.Node.Length) > MaxTextLength || spec.NodeChecks.Length + spec.ServiceChecks.Length > MaxChecks)
        {
            throw ConsulException.BadRequest($"A session can have a name and a node of at most {MaxTextLength} characters, and at most {MaxChecks} checks.");
        }

        _ = spec.ToLease();
        return spec;
    }

    public static SessionSpec Of(StoreRecord description) => JsonSerializer.Deserialize<SessionSpec>(description.Value.Span)!;

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this);

    /// <summary>Returns the checks that the registry must know. There are no agents here, so their check counts only if the node has it.</summary>
    public ImmutableArray<string> ListRegisteredChecks(NodeEntry? node) =>
        [.. NodeChecks.Union(ServiceChecks).Where(id => id != HealthCheck.AgentId || node?.Checks.Any(check => check.Id == id) == true)];

    /// <summary>Returns the terms of its lease. Like Consul, it allows twice the time to live, and clients such as Patroni count on that.</summary>
    public LocalLease ToLease()
    {
        var end = Behavior switch
        {
            Release => LeaseEnd.Release,
            Delete => LeaseEnd.Delete,
            _ => throw ConsulException.Failed($"Invalid Behavior setting. It must be {Release} or {Delete}."),
        };
        var timeToLive = (TimeToLive.Length == 0 ? TimeSpan.Zero : GoDuration.Parse(TimeToLive)) switch
        {
            null => throw ConsulException.Failed("Session TTL invalid. It needs a unit, as in 30s."),
            { Ticks: 0 } => LocalLease.Endless,
            { } time when time >= MinTimeToLive && time <= MaxTimeToLive => TimeSpan.FromMilliseconds(Math.Ceiling(2 * time.TotalMilliseconds)),
            _ => throw ConsulException.Failed($"Invalid Session TTL '{TimeToLive}', must be between [10s=24h0m0s]"),
        };
        return new LocalLease(timeToLive, end, LockDelay < MaxLockDelay ? LockDelay : MaxLockDelay);
    }

    // Consul takes a number below 1,000 for seconds, and a larger one for nanoseconds.
    private static TimeSpan ReadLockDelay(JsonFields body) => body.IsNumber("LockDelay") && body.Number("LockDelay") is < 1000 and var seconds
        ? TimeSpan.FromSeconds((long)seconds)
        : body.Duration("LockDelay") ?? DefaultLockDelay;
}
