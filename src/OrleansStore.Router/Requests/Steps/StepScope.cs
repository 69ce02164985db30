using System.Security.Claims;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Indexes;
using OrleansStore.Service.Routing.Jobs;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>The keyspaces and the remaining time of one <see cref="StepRequest"/>. Safe for concurrent use.</summary>
/// <param name="entry">The keyspace of the request.</param>
/// <param name="others">The keyspaces that its steps and guards with a role name.</param>
/// <param name="context">The caller's context.</param>
/// <param name="cancellationToken">Ends the waiting.</param>
internal sealed class StepScope(
    KeyspaceRouter entry, IReadOnlyDictionary<string, KeyspaceRouter> others, RequestContext context, CancellationToken cancellationToken)
{
    private readonly MonotonicTime _started = entry.Now;

    public KeyspaceRouter Entry => entry;

    public CancellationToken CancellationToken => cancellationToken;

    public ClaimsPrincipal Principal => context.Principal;

    public TimeSpan Remaining => context.Timeout - (entry.Now - _started);

    /// <summary>The context of a step with the caller's rights.</summary>
    public RequestContext Callers => Remaining is var left && left > TimeSpan.Zero
        ? context.After(context.Timeout - left)
        : throw entry.Environment.CreateTimeout();

    /// <summary>The context of a step that the request has authorized.</summary>
    public RequestContext Own => Callers with { Principal = InternalPrincipal.OnBehalfOf(context.Principal), Seen = null };

    public KeyspaceRouter RouterOf(string? keyspace) => keyspace is null ? entry : others[keyspace];

    /// <summary>Returns the keyspace of any step, which is opened if necessary.</summary>
    public ValueTask<KeyspaceRouter> OpenAsync(string? keyspace) => keyspace is null ? new(entry) : entry.Directory.OpenAsync(keyspace, cancellationToken);

    public QueueSteps StepsOf(string? keyspace, QueueKeys queue, WallTime? testTime = null) =>
        new(RouterOf(keyspace).Queues, queue, Own, cancellationToken) { TestTime = entry.Options.AllowsTestTime ? testTime : null };

    public async Task<StoreRecord?> ReadAsync(string? keyspace, StoreKey key, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        KeyspaceIndexes.RecordOf(await RouterOf(keyspace).Reader.ReadAsync(key, consistency, Own, cancellationToken));

    /// <summary>Executes a request with the caller's rights.</summary>
    public ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request) => entry.Service.ExecuteAsync(request, Callers, cancellationToken);
}
