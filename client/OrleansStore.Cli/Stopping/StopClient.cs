using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Status;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Stopping;

/// <summary>Asks datacenters whether they may be stopped.</summary>
internal static class StopClient
{
    /// <summary>Queries all endpoints concurrently. Returns for each endpoint its answer, or the reason why it has none.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="StoreException">No endpoint answers, and one refuses access.</exception>
    public static async Task<IReadOnlyList<(Uri Endpoint, StopReport? Answer, string? Problem)>> AskAllAsync(
        IReadOnlyList<Uri> endpoints, TimeSpan timeout, TimeProvider time, ConnectionSecurity security, CancellationToken cancellationToken)
    {
        using var client = new StatusClient(endpoints, timeout, time, security);
        var answers = await client.GetAllAsync<StopReport>("/health/ok-to-stop", isProbe: true, cancellationToken);
        return client.Refusal is { } refusal && answers.All(static each => each.Answer is null) ? throw refusal : answers;
    }
}
