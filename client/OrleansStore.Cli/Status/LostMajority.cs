using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>Distinguishes a store that has lost the majority of its datacenters from one that is only slow or unreachable for the caller.</summary>
internal static class LostMajority
{
    // With more datacenters, each bucket has replicas in three of them.
    private const int MaxReplicas = 3;

    /// <summary>Asks the endpoints which datacenters they can reach.</summary>
    /// <returns>A description of the lost datacenters. Null if no endpoint responds, or if one that responds reaches a majority.</returns>
    public static async Task<string?> FindAsync(CliSession session, CancellationToken cancellationToken)
    {
        using var client = new StatusClient(session.Endpoints, session.Host.ProbeTimeout, session.Host.Time, session.Security);
        var answers = (await client.AskAllAsync(cancellationToken)).Select(answer => answer.Status).OfType<StatusAnswer>().ToList();

        // One isolated datacenter proves nothing if another one still reaches a majority.
        return answers.Count > 0 && answers.All(IsWithoutMajority)
            ? string.Join("; ", answers.Select(status => $"{status.Name()} cannot reach {string.Join(", ", LostOf(status))}"))
            : null;
    }

    private static bool IsWithoutMajority(StatusAnswer status)
    {
        var replicas = Math.Min(status.Datacenters.Count, MaxReplicas);
        var lost = status.Datacenters.Count(datacenter => !datacenter.SiloNames().Except(LostOf(status)).Any());
        return replicas - lost < (replicas / 2) + 1;
    }

    private static IEnumerable<string> LostOf(StatusAnswer status) => status.Links.Where(link => link.State != "up").Select(link => link.Peer);
}
