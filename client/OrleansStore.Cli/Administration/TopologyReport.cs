using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary>Prints the datacenters of a store, and the bucket moves that a topology change needs.</summary>
internal static class TopologyReport
{
    /// <summary>Returns the datacenter of that name.</summary>
    /// <exception cref="FailureException">The store has no such datacenter.</exception>
    public static TopologyMember RequireDatacenter(StoreTopology topology, string name) =>
        topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == name) ?? throw new FailureException(
            ErrorCode.NotFound,
            $"The store has no datacenter {name}. Its datacenters are {string.Join(", ", topology.Datacenters.Select(static each => each.Name))}.");

    public static ExitCode Write(CliSession session, StoreTopology topology, bool isDryRun, string? changed)
    {
        var datacenters = topology.Datacenters.Select(static each =>
            new DatacenterOutput(each.Id, each.Name, each.Weight, each.State, each.Buckets, each.Region, each.Address, each.Epoch));
        var result = new TopologyOutput(
            topology.Epoch, topology.Done, topology.SettledBuckets, topology.Buckets, topology.RemainingSeconds, topology.Copies, topology.Join, datacenters);
        var isRemoved = !isDryRun && changed is not null && topology.Copies == 0 && topology.Datacenters.All(each => each.Name != changed);

        // A removal needs all buckets in place. That they have not confirmed its topology yet is no move.
        var summary = isRemoved
            ? [$"{changed} is removed, and {DescribeSettled(topology.Buckets)}", "stop its servers, and take them out of your endpoints"]
            : Summary(topology, isDryRun, changed);
        return session.WriteResult(result, AdministrationJson.Default.TopologyOutput, [.. summary, "", .. Table(topology).Lines()]);
    }

    private static string DescribeSettled(int buckets) =>
        buckets == 1 ? "the only bucket is in place" : $"all {buckets} buckets are where they should be";

    private static IEnumerable<string> Summary(StoreTopology topology, bool isDryRun, string? added)
    {
        if (topology.Copies is { } copies)
        {
            yield return isDryRun
                ? $"{copies} bucket replicas would be copied; nothing was changed"
                : $"the change is committed; {copies} bucket replicas will be copied";
        }

        var estimate = topology.RemainingSeconds is { } seconds ? $", about {seconds} s left" : string.Empty;
        yield return topology.Done
            ? DescribeSettled(topology.Buckets)
            : $"{topology.SettledBuckets} of {topology.Buckets} buckets are where they should be; the others are moving{estimate}";
        if (topology.Join is { } join)
        {
            yield return $"for a store from `ostore init`, run that command on its folder again, with --datacenter {added}=HOST and the last option below";
            yield return $"otherwise start {added} with an empty data folder, all datacenters in --peers (on Orleans, the others in --remotes), "
                + $"and: --join {join}";
        }
    }

    private static TextTable Table(StoreTopology topology)
    {
        var table = new TextTable("datacenter", "#number", "#weight", "state", "#buckets", "topology", "address");
        foreach (var datacenter in topology.Datacenters)
        {
            table.Add(
                datacenter.Region is { } region ? $"{datacenter.Name} ({region})" : datacenter.Name,
                $"{datacenter.Id}", $"{datacenter.Weight}", datacenter.State, $"{datacenter.Buckets}",
                datacenter.Epoch is not { } epoch ? "cannot be reached" : epoch == topology.Epoch ? "up to date" : $"outdated (epoch {epoch})",
                datacenter.Address ?? "unknown");
        }

        return table;
    }
}
