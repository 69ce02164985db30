using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;

namespace OrleansStore.Discovery.Writes;

/// <summary>Computes the state of a node after a change. A method returns null if the subject of the change does not exist.</summary>
internal static class NodeEdits
{
    private const string NodeMaintenanceId = "_node_maintenance";
    private const string InstanceMaintenancePrefix = "_service_maintenance:";

    /// <exception cref="StoreException">A check names an unknown instance, or a limit is exceeded.</exception>
    public static NodeState Register(NodeState before, Registration registration)
    {
        var state = WithNode(before, registration.Node, registration.SkipNodeUpdate);
        if (registration.Instance is { } instance)
        {
            state = state with { Instances = state.Instances.SetItem(instance.Id, instance) };
            foreach (var old in registration.ReplaceChecks ? state.ChecksOf(instance.Id) : [])
            {
                state = old.Kind == CheckKind.Maintenance ? state : state.WithoutCheck(old.Id);
            }
        }

        foreach (var check in registration.Checks)
        {
            if (check.Id == NodeMaintenanceId || check.Id.StartsWith(InstanceMaintenancePrefix, StringComparison.Ordinal))
            {
                throw RegistrationRules.Invalid($"The id '{check.Id}' is reserved for maintenance mode.");
            }

            state = state.WithCheck(Merge(before.Checks.GetValueOrDefault(check.Id), check, registration.OverwriteTtlStatus));
        }

        foreach (var check in registration.Checks)
        {
            if (check.InstanceId.Length > 0 && !state.Instances.ContainsKey(check.InstanceId))
            {
                throw RegistrationRules.Invalid($"The check '{check.Id}' is for the instance '{check.InstanceId}', which the node does not have.");
            }

            if (state.ChecksOf(check.InstanceId).Count(static each => each.Kind != CheckKind.Maintenance) > RegistryLimits.MaxChecks)
            {
                throw RegistrationRules.Invalid($"An instance or a node can have at most {RegistryLimits.MaxChecks} checks.");
            }
        }

        return state.Instances.Count <= RegistryLimits.MaxNodeInstances
            ? Prune(state)
            : throw RegistrationRules.Invalid($"A node can have at most {RegistryLimits.MaxNodeInstances} instances.");
    }

    public static NodeState? RemoveInstance(NodeState before, string id) => before.Instances.ContainsKey(id)
        ? Prune(before.ChecksOf(id).Aggregate(before with { Instances = before.Instances.Remove(id) }, static (state, check) => state.WithoutCheck(check.Id)))
        : null;

    public static NodeState? RemoveCheck(NodeState before, string id) => before.Checks.ContainsKey(id) ? Prune(before.WithoutCheck(id)) : null;

    public static NodeState? RemoveNode(NodeState before) => before.Node is null ? null : NodeState.Empty;

    public static NodeState? SetStatus(NodeState before, string checkId, CheckStatus status, string output) => before.Checks.TryGetValue(checkId, out var check)
        ? before.WithCheck(check with { Status = status, Output = RegistrationRules.Shorten(output) })
        : null;

    /// <summary>Enables or disables maintenance mode, with the ids and texts of Consul. A null instance id means the node.</summary>
    public static NodeState? SetMaintenance(NodeState before, RegistryNode node, string? instanceId, bool enable, string reason)
    {
        if (instanceId is not null && !before.Instances.ContainsKey(instanceId))
        {
            return null;
        }

        var (id, subject) = instanceId is null ? (NodeMaintenanceId, "Node") : (InstanceMaintenancePrefix + instanceId, "Service");
        if (!enable)
        {
            return Prune(before.WithoutCheck(id));
        }

        var notes = reason.Length > 0 ? reason : $"Maintenance mode is enabled for this {subject.ToLowerInvariant()}, but no reason was provided.";
        return WithNode(before, node, keepsExisting: true).WithCheck(new HealthCheck(id, CheckKind.Maintenance)
        {
            Name = $"{subject} Maintenance Mode",
            Notes = RegistrationRules.Shorten(notes),
            InstanceId = instanceId ?? "",
        });
    }

    /// <summary>Returns why a session cannot be tied to some checks, in the words of Consul; null if it can.</summary>
    public static string? FindSessionObstacle(NodeState state, IReadOnlyList<string> checkIds) => checkIds.Count > RegistryLimits.MaxChecks
        ? throw RegistrationRules.Invalid($"A session can have at most {RegistryLimits.MaxChecks} checks.")
        : checkIds
            .Select(id => !state.Checks.TryGetValue(id, out var check) ? $"Missing check '{id}'"
                : check.Status == CheckStatus.Critical ? $"Check '{id}' is in critical state"
                : null)
            .FirstOrDefault(static obstacle => obstacle is not null);

    private static NodeState WithNode(NodeState state, RegistryNode node, bool keepsExisting) =>
        state.Node is { } existing && (keepsExisting || (node.IsImplicit && !existing.IsImplicit)) ? state : state with { Node = node };

    private static NodeState Prune(NodeState state) =>
        state.Node is null || (state.Node.IsImplicit && state.Instances.IsEmpty && state.Checks.IsEmpty) ? NodeState.Empty : state;

    // Clients repeat their registration, for example at every start. That must not take a healthy instance out of service until its next result.
    private static HealthCheck Merge(HealthCheck? existing, HealthCheck check, bool overwritesTtlStatus) =>
        existing is not null
        && (existing.Kind, existing.Target, existing.AliasNode, existing.InstanceId) == (check.Kind, check.Target, check.AliasNode, check.InstanceId)
        && (check.IsProbed || check.Kind == CheckKind.Alias || (check.Kind == CheckKind.Ttl && !overwritesTtlStatus))
            ? check with { Status = existing.Status, Output = existing.Output }
            : check with { Output = RegistrationRules.Shorten(check.Output) };
}
