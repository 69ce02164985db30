using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore top</c></summary>
internal sealed class TopCommand(CommandRunner runner) : CliCommand(
    runner,
    "top",
    "Shows which users load which keyspaces, the heaviest first.\nIt adds up all silos that respond. One endpoint is enough, even an overloaded one.",
    "ostore top",
    "ostore top --output json")
{
    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        using var client = new StatusClient(session.Endpoints, session.Timeout, session.Host.Time, session.Security);
        var replies = await client.GetAllAsync<SilosAnswer>("/v1/silos", isProbe: false, cancellationToken);
        var silos = replies.SelectMany(static reply => reply.Answer?.Silos ?? []).DistinctBy(static silo => (silo.Datacenter, silo.Silo)).ToList();
        if (silos.Count == 0)
        {
            var reasons = string.Concat(replies.Select(static reply => $"\n{reply.Endpoint}: {reply.Problem ?? "no silo answered it in time"}"));
            throw client.Refusal ?? new StoreException(ErrorCode.Unavailable, $"No datacenter reports its load.{reasons}");
        }

        var flows = silos.SelectMany(static silo => silo.Flows ?? [])
            .Where(flow => session.Keyspace is null || flow.Keyspace == session.Keyspace)
            .GroupBy(static flow => (flow.Keyspace, flow.User), static (_, parts) => parts.Aggregate(Sum))
            .OrderByDescending(static flow => (flow.Running + flow.Waiting, flow.CompletedPerSecond + flow.RefusedPerSecond)).ToList();
        var table = new TextTable("keyspace", "user", "running", "waiting", "completed/s", "refused/s");
        foreach (var flow in flows)
        {
            table.Add(flow.Keyspace, flow.User, $"{flow.Running}", $"{flow.Waiting}", $"{flow.CompletedPerSecond}", $"{flow.RefusedPerSecond}");
        }

        return session.WriteResult(new TopOutput(flows), AdministrationJson.Default.TopOutput, table.Lines());
    }

    private static FlowEntry Sum(FlowEntry one, FlowEntry other) => new(
        one.Keyspace, one.User, one.Running + other.Running, one.Waiting + other.Waiting, one.CompletedPerSecond + other.CompletedPerSecond,
        one.RefusedPerSecond + other.RefusedPerSecond);
}

/// <summary>The JSON output of <see cref="TopCommand"/>.</summary>
internal sealed record TopOutput(IReadOnlyList<FlowEntry> Flows);
