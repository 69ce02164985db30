using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Stopping;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore datacenter ok-to-stop</c></summary>
internal static class StopCheck
{
    private const int MaxNamedBuckets = 16;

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
        var obstacles = answer.Obstacles.Select(static each => new ObstacleOutput(each.Code, each.Datacenter, each.Buckets, each.Detail));
        var result = new StopCheckOutput(answer.Datacenter, answer.Obstacles.Count == 0, answer.BucketCount, answer.Buckets, obstacles);
        session.WriteResult(result, AdministrationJson.Default.StopCheckOutput, Lines(result));
        return result.OkToStop ? ExitCode.Ok : ExitCode.Failed;
    }

    private static IEnumerable<string> Lines(StopCheckOutput result)
    {
        var buckets = string.Join(", ", result.Buckets.Take(MaxNamedBuckets)) + (result.BucketCount > MaxNamedBuckets ? ", ..." : "");
        return
        [
            result.OkToStop ? $"{result.Datacenter} may be stopped; stop it before you check another datacenter" : $"{result.Datacenter} must not be stopped",
            .. result.Obstacles.Select(static obstacle => $"  {TerminalText.Plain(obstacle.Detail)}"),
            .. result.BucketCount > 0 ? [$"  {result.BucketCount} buckets would lose their majority: {buckets}"] : Array.Empty<string>(),
        ];
    }
}
