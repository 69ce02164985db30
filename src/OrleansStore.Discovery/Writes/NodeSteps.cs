using System.Collections.Immutable;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;

namespace OrleansStore.Discovery.Writes;

/// <summary>Turns the difference between two states of a node into the steps of one transaction.</summary>
internal static class NodeSteps
{
    /// <summary>Returns the steps, which fail unless the node is still in the first state. There are none if the states are equal.</summary>
    /// <param name="node">The folded name of the node.</param>
    /// <param name="before">The current state.</param>
    /// <param name="after">The wanted state.</param>
    /// <param name="newLeases">The leases that take over the time to live of checks, by check id.</param>
    /// <exception cref="StoreException">An item is too large.</exception>
    public static ImmutableArray<OrderedStep> Between(string node, NodeState before, NodeState after, IReadOnlyDictionary<string, LeaseId> newLeases)
    {
        List<OrderedStep> steps = [];
        if (after.Node is not null)
        {
            AddChange(steps, RegistryKeys.Of(node, RecordKind.Node), before.Node, after.Node);
            foreach (var id in before.Instances.Keys.Union(after.Instances.Keys))
            {
                var (old, next) = (before.Instances.GetValueOrDefault(id), after.Instances.GetValueOrDefault(id));
                AddChange(steps, RegistryKeys.Of(node, RecordKind.Instance, id), old, next);
            }

            foreach (var id in before.Checks.Keys.Union(after.Checks.Keys))
            {
                AddCheck(steps, node, id, before, after.Checks.GetValueOrDefault(id), newLeases.TryGetValue(id, out var lease) ? lease : null);
            }
        }
        else if (before.Node is not null)
        {
            var records = RegistryKeys.RecordsOf(node);
            steps.AddRange(OrderedStep.EndLeasesOf(RegistryKeys.SessionsOf(node)), OrderedStep.EndLeasesOf(records), OrderedStep.Delete(records));
        }

        if (steps.Count == 0)
        {
            return [];
        }

        var version = RegistryKeys.Of(node, RecordKind.Version);
        return [RequireVersion(node, before), .. steps, .. after.Node is null ? [] : new[] { Touch(version) }, Touch(RegistryKeys.Version)];
    }

    /// <summary>Returns a step that fails if the node has changed since it had a state.</summary>
    public static OrderedStep RequireVersion(string node, NodeState state) => OrderedStep.Check(
        StepCondition.ModifyRevision(RegistryKeys.Of(node, RecordKind.Version), CompareOperator.Equal, (long)state.Version.Value));

    /// <summary>Whether a check turns critical when its heartbeat record expires.</summary>
    public static bool NeedsHeartbeat(HealthCheck? check) => check is { Kind: CheckKind.Ttl, Status: not CheckStatus.Critical };

    private static void AddCheck(List<OrderedStep> steps, string node, string id, NodeState before, HealthCheck? next, LeaseId? newLease)
    {
        var old = before.Checks.GetValueOrDefault(id);
        if (ReferenceEquals(old, next) && newLease is null)
        {
            return;
        }

        AddChange(steps, RegistryKeys.Of(node, RecordKind.Check, id), old, next);
        if (old is { Status: not CheckStatus.Critical } && next is null or { Status: CheckStatus.Critical })
        {
            steps.Add(OrderedStep.EndLeasesOf(RegistryKeys.SessionsOf(node, id)));
        }

        var heartbeat = RegistryKeys.Of(node, RecordKind.Heartbeat, id);
        if (before.Heartbeats.ContainsKey(id) && (newLease is not null || !NeedsHeartbeat(next)))
        {
            steps.Add(OrderedStep.EndLeasesOf(KeyRange.Of(heartbeat)));
        }

        if (newLease is not null)
        {
            steps.Add(OrderedStep.Put(heartbeat, default, lease: newLease));
        }
    }

    private static void AddChange(List<OrderedStep> steps, StoreKey key, RegistryItem? old, RegistryItem? next)
    {
        if (RegistryJson.AreEqual(old, next))
        {
            return;
        }

        var value = next is null ? null : RegistryJson.Encode(next);
        if (value?.Length > RegistryLimits.MaxRecordBytes)
        {
            throw RegistrationRules.Invalid(
                $"A node, instance or check takes {value.Length} bytes, but the limit is {RegistryLimits.MaxRecordBytes}. Use fewer tags or headers.");
        }

        steps.Add(value is null ? OrderedStep.Delete(key) : OrderedStep.Put(key, value));
    }

    private static OrderedStep Touch(StoreKey key) => OrderedStep.Put(key, default);
}
