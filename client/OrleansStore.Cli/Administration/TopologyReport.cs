using System.Text.Json;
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
        topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == name) ?? throw new FailureException(new Failure(
            ExitCode.NotFound,
            Failures.NameOf(ErrorCode.NotFound),
            $"The store has no datacenter {name}. Its datacenters are {string.Join(", ", topology.Datacenters.Select(static each => each.Name))}."));

    public static void Write(CliSession session, StoreTopology topology, bool isDryRun, string? added)
    {
        if (session.IsJson)
        {
            session.WriteJson(json => Write(json, topology));
            return;
        }

        var output = session.Output;
        if (topology.Copies is { } copies)
        {
            output.WriteLine(isDryRun
                ? $"{copies} replicas of buckets would be copied; nothing was changed"
                : $"the datacenters have agreed; {copies} replicas of buckets are copied");
        }

        var estimate = topology.RemainingSeconds is { } seconds ? $", for about {seconds} s more" : string.Empty;
        output.WriteLine(topology.Done
            ? $"all {topology.Buckets} buckets are where they should be"
            : $"{topology.SettledBuckets} of {topology.Buckets} buckets are where they should be; the others are on their way{estimate}");
        if (topology.Join is { } join)
        {
            output.WriteLine($"start {added} with an empty data folder, all datacenters in --peers (on Orleans the others in --remotes), and: --join {join}");
        }

        output.WriteLine();
        var table = new TextTable("datacenter", "#number", "#weight", "state", "#buckets", "topology", "address");
        foreach (var datacenter in topology.Datacenters)
        {
            table.Add(
                datacenter.Region is { } region ? $"{datacenter.Name} ({region})" : datacenter.Name,
                $"{datacenter.Id}", $"{datacenter.Weight}", datacenter.State, $"{datacenter.Buckets}",
                datacenter.Epoch is not { } epoch ? "cannot be reached" : epoch == topology.Epoch ? "the same" : $"{epoch}, an older one",
                datacenter.Address ?? "unknown");
        }

        foreach (var line in table.Lines())
        {
            output.WriteLine(line);
        }
    }

    private static void Write(Utf8JsonWriter json, StoreTopology topology)
    {
        json.WriteNumber("epoch"u8, topology.Epoch);
        json.WriteBoolean("done"u8, topology.Done);
        json.WriteNumber("settledBuckets"u8, topology.SettledBuckets);
        json.WriteNumber("buckets"u8, topology.Buckets);
        if (topology.RemainingSeconds is { } seconds)
        {
            json.WriteNumber("remainingSeconds"u8, seconds);
        }

        if (topology.Copies is { } copies)
        {
            json.WriteNumber("copies"u8, copies);
        }

        if (topology.Join is { } join)
        {
            json.WriteString("join"u8, join);
        }

        json.WriteStartArray("datacenters"u8);
        foreach (var datacenter in topology.Datacenters)
        {
            json.WriteStartObject();
            json.WriteNumber("id"u8, datacenter.Id);
            json.WriteString("name"u8, datacenter.Name);
            json.WriteNumber("weight"u8, datacenter.Weight);
            json.WriteString("state"u8, datacenter.State);
            json.WriteNumber("buckets"u8, datacenter.Buckets);
            if (datacenter.Region is { } region)
            {
                json.WriteString("region"u8, region);
            }

            if (datacenter.Address is { } address)
            {
                json.WriteString("address"u8, address);
            }

            if (datacenter.Epoch is { } epoch)
            {
                json.WriteNumber("epoch"u8, epoch);
            }
            else
            {
                json.WriteNull("epoch"u8);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
