using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;

namespace OrleansStore.Discovery.Checks;

/// <summary>Computes the result of an alias check.</summary>
/// <remarks>It follows other aliases to their targets instead of using their stored status. Otherwise a cycle would keep itself critical for ever.</remarks>
internal static class AliasResults
{
    /// <summary>Returns the worst status among the targets. The output quotes no other check, because its readers may have no right to that one.</summary>
    public static (CheckStatus Status, string Output) Of(RegistryState state, HealthCheck alias)
    {
        List<(string Node, string Instance)> targets = [TargetOf(alias)];
        var (worst, subject) = (CheckStatus.Passing, alias.Target is "" ? "node" : "instance");
        for (var i = 0; i < targets.Count; i++)
        {
            var (node, id) = (state.NodeOf(targets[i].Node), targets[i].Instance);
            if (node.Node is null || (id is not "" && !node.Instances.ContainsKey(id)))
            {
                return (CheckStatus.Critical, $"The aliased {subject} {(i == 0 ? "is not registered" : "is critical")}.");
            }

            foreach (var check in node.ChecksOf("").AddRange(id is "" ? [] : node.ChecksOf(id)))
            {
                if (check.Kind != CheckKind.Alias)
                {
                    worst = check.Status > worst ? check.Status : worst;
                }
                else if (!targets.Contains(TargetOf(check)))
                {
                    targets.Add(TargetOf(check));
                }
            }

            if (targets.Count > RegistryLimits.MaxAliasTargets)
            {
                return (CheckStatus.Critical, $"The alias depends on more than {RegistryLimits.MaxAliasTargets} instances and nodes.");
            }
        }

        return (worst, worst switch
        {
            CheckStatus.Passing => "All checks passing.",
            CheckStatus.Warning => $"The aliased {subject} has a warning.",
            _ => $"The aliased {subject} is critical.",
        });
    }

    private static (string Node, string Instance) TargetOf(HealthCheck alias) => (RegistryKeys.Fold(alias.AliasNode!), alias.Target);
}
