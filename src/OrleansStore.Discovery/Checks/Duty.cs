using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Writes;

namespace OrleansStore.Discovery.Checks;

/// <summary>The kinds of work that a check causes.</summary>
internal enum DutyKind
{
    /// <summary>Probe a check at its interval.</summary>
    Probe,

    /// <summary>Mark a TTL check as critical, because its heartbeat record has expired.</summary>
    Expire,

    /// <summary>Deregister the instance of a critical check when its time has passed.</summary>
    Deregister,

    /// <summary>Give an alias check the status of its target.</summary>
    Follow,
}

/// <summary>Work for one check. The task of a duty runs for as long as the state of the registry has an equal duty.</summary>
/// <param name="Kind">The work.</param>
/// <param name="Node">The folded name of the node.</param>
/// <param name="CheckId">The id of the check.</param>
/// <param name="Created">The revision that created the check.</param>
/// <param name="Period">The interval of the probes, or the time until the deregistration.</param>
internal readonly record struct Duty(DutyKind Kind, string Node, string CheckId, Revision Created, TimeSpan Period)
{
    private static readonly TimeSpan MinScanPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxScanPause = TimeSpan.FromSeconds(2);

    /// <summary>Returns the pause after a scan for duties. A scan visits every check, so a large registry that keeps changing gets fewer.</summary>
    public static TimeSpan PauseAfter(TimeSpan scan) => TimeSpan.FromTicks(Math.Clamp(20 * scan.Ticks, MinScanPause.Ticks, MaxScanPause.Ticks));

    /// <summary>Returns the datacenters that have checks which need a runner now, or will when a time to live passes.</summary>
    public static HashSet<string> DatacentersOf(RegistryState state) =>
    [
        .. from node in state.Nodes
           from check in node.Value.Checks.Values
           where NodeSteps.NeedsHeartbeat(check) || Of(node.Key, node.Value, check).Any()
           select node.Value.DatacenterOf(check),
    ];

    /// <summary>Returns the work of one datacenter.</summary>
    public static HashSet<Duty> Of(RegistryState state, string datacenter) =>
    [
        .. from node in state.Nodes
           from check in node.Value.Checks.Values
           where node.Value.DatacenterOf(check) == datacenter
           from duty in Of(node.Key, node.Value, check)
           where duty.Kind != DutyKind.Follow || AliasResults.Of(state, check) != (check.Status, check.Output)
           select duty,
    ];

    /// <summary>Returns the check if a state of its node still has this duty.</summary>
    public HealthCheck? FindCheck(NodeState state) => state.Checks.TryGetValue(CheckId, out var check) && Of(Node, state, check).Contains(this) ? check : null;

    private static IEnumerable<Duty> Of(string node, NodeState state, HealthCheck check)
    {
        if (check.Kind == CheckKind.Alias)
        {
            yield return new(DutyKind.Follow, node, check.Id, check.CreateRevision, TimeSpan.Zero);
        }

        if (check.IsProbed)
        {
            yield return new(DutyKind.Probe, node, check.Id, check.CreateRevision, check.Interval);
        }

        if (NodeSteps.NeedsHeartbeat(check) && !state.Heartbeats.ContainsKey(check.Id))
        {
            yield return new(DutyKind.Expire, node, check.Id, check.CreateRevision, TimeSpan.Zero);
        }

        if (check is { Status: CheckStatus.Critical, InstanceId.Length: > 0, DeregisterAfter.Ticks: > 0 })
        {
            yield return new(DutyKind.Deregister, node, check.Id, check.CreateRevision, check.DeregisterAfter);
        }
    }
}
