using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Stopping;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore datacenter ok-to-stop</c> and <c>ostore silo ok-to-stop</c></summary>
internal static class StopCheck
{
    private const int MaxNamedBuckets = 16;
    private const int MaxListedBuckets = 100;

    /// <summary>Checks the named datacenter, or else the one at the first endpoint, and prints the result.</summary>
    /// <exception cref="StoreException">The datacenter does not respond.</exception>
    public static async Task<ExitCode> RunAsync(CliSession session, string? name, CancellationToken cancellationToken)
    {
        var answers = await StopClient.AskAllAsync(
            name is null ? [session.Endpoints[0]] : session.Endpoints, session.Timeout, session.Host.Time, session.Security, cancellationToken);
        var states = answers.Select(each =>
            $"{each.Endpoint.GetLeftPart(UriPartial.Authority)} {(each.Answer is { } other ? $"is {other.Datacenter}" : each.Problem)}");
        var answer = answers.Select(each => each.Answer).FirstOrDefault(each => each is not null && (name is null || each.Datacenter == name))
            ?? throw new StoreException(ErrorCode.Unavailable, $"{name ?? "The datacenter"} does not answer: {string.Join("; ", states)}.");
        if (answer.Silo is not null)
        {
            answer = await CheckAllSilosAsync(session, answer.Datacenter, cancellationToken);
        }

        var obstacles = answer.Obstacles.Select(static each => new ObstacleOutput(each.Code, each.Datacenter, each.Buckets, each.Detail));
        var result = new StopCheckOutput(answer.Datacenter, answer.Obstacles.Count == 0, answer.BucketCount, answer.Buckets, obstacles);
        var lines = Lines(answer.Datacenter, "datacenter", answer.BucketCount, answer.Buckets, answer.Obstacles);
        session.WriteResult(result, AdministrationJson.Default.StopCheckOutput, lines);
        return result.OkToStop ? ExitCode.Ok : ExitCode.Failed;
    }

    /// <summary>Checks one silo through any endpoint, and prints the result.</summary>
    public static async Task<ExitCode> RunForSiloAsync(CliSession session, string name, CancellationToken cancellationToken)
    {
        var answer = await session.Connection.AdviseSiloStopAsync(name, cancellationToken);
        session.WriteResult(answer, ContractJson.TypeOf<SiloStopAnswer>(), Lines(name, "silo", answer.BucketCount, answer.Buckets, answer.Obstacles));
        return answer.OkToStop ? ExitCode.Ok : ExitCode.Failed;
    }

    // A datacenter has at most one vote in each bucket, so it may stop if each of its silos may. A silo that is gone and was rebuilt does not matter.
    private static async Task<StopReport> CheckAllSilosAsync(CliSession session, string datacenter, CancellationToken cancellationToken)
    {
        var silos = (await session.Connection.ListSilosAsync(cancellationToken)).Silos
            .Where(silo => silo.Datacenter == datacenter && silo is not { Reachable: false, Replicas: 0, MovesLeft: 0 });
        var answers = await Task.WhenAll(silos.Select(silo => session.Connection.AdviseSiloStopAsync(silo.Name, cancellationToken).AsTask()));
        return new StopReport(
            datacenter,
            answers.Sum(static each => each.BucketCount),
            [.. answers.SelectMany(static each => each.Buckets).Order().Take(MaxListedBuckets)],
            [.. answers.SelectMany(static each => each.Obstacles.Select(obstacle => obstacle with { Detail = $"{each.Silo}: {obstacle.Detail}" }))]);
    }

    private static IEnumerable<string> Lines(string name, string kind, int count, IReadOnlyList<ulong> buckets, IReadOnlyList<ObstacleEntry> obstacles)
    {
        var named = string.Join(", ", buckets.Take(MaxNamedBuckets)) + (count > MaxNamedBuckets ? ", ..." : "");
        return
        [
            obstacles.Count == 0 ? $"{name} may be stopped; stop it before you check another {kind}" : $"{name} must not be stopped",
            .. obstacles.Select(static obstacle => $"  {TerminalText.Plain(obstacle.Detail)}"),
            .. count > 0 ? [$"  {count} buckets would lose their majority: {named}"] : Array.Empty<string>(),
        ];
    }
}
