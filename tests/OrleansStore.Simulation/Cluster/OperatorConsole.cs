using OrleansStore.Datacenters.Topologies;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Tables;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Sends administrative requests through the pipeline of a random silo, as <c>ostore</c> does, and counts those that are carried out.</summary>
internal sealed class OperatorConsole(SimCluster cluster)
{
    // The operator chooses its commands at random and from lists that may be old, so the store may refuse any for these reasons.
    private static readonly ErrorCode[] Refusals =
    [
        ErrorCode.Unsafe, ErrorCode.BadRequest, ErrorCode.NotFound, ErrorCode.KeyspaceNotFound, ErrorCode.KeyspaceDeleting, ErrorCode.DiskFull,
        ErrorCode.MemoryFull, ErrorCode.LockHeld, ErrorCode.NotUpgraded, ErrorCode.PreconditionFailed, ErrorCode.OutcomeUnknown,
    ];

    private static readonly Caller Root = Caller.Root(new AccessCredential("operator", AccessUser.RootName, CredentialKind.S3Key));

    /// <summary>The number of administrative requests that the store has carried out.</summary>
    public int Commands { get; private set; }

    /// <summary>The last refusal, for the report of an operator that does not finish.</summary>
    public string? LastRefusal { get; private set; }

    /// <summary>Whether a refusal after the faults has advised replacing the machines that are gone.</summary>
    public bool IsReplacementAdvised { get; private set; }

    /// <summary>The name under which a run counts a kind of request.</summary>
    public static string StateOf(Type request) => $"command {request.Name}";

    public Task<Reply<T>> IssueAsync<T>(StoreRequest<T> request, string? keyspace = null, SimDatacenter? through = null) =>
        IssueAsync(through ?? cluster.Any(), request.GetType(), () => request.ChangeDescription, store => ExecuteAsync(store, request, keyspace));

    /// <summary>Executes a request with the credential of the operator.</summary>
    public static async ValueTask<T> ExecuteAsync<T>(IStoreService store, StoreRequest<T> request, string? keyspace)
    {
        var context = new RequestContext(TimeSpan.FromSeconds(10), Root);
        return await (keyspace is null ? store : await store.OpenKeyspaceAsync(keyspace, default)).ExecuteAsync(request, context, default);
    }

    /// <summary>Makes a call for which there is no request, because a starting silo makes it.</summary>
    public Task<Reply<T>> CallAsync<T>(SimDatacenter through, string description, Func<Task<T>> call) =>
        IssueAsync(through, request: null, () => description, async _ => await call());

    private async Task<Reply<T>> IssueAsync<T>(SimDatacenter through, Type? request, Func<string?> describe, Func<IStoreService, ValueTask<T>> call)
    {
        try
        {
            var result = await through.CallAsync(call);
            if (describe() is { } change)
            {
                Commands++;
                cluster.Reached(request is null ? "call of a starting silo" : StateOf(request));
                cluster.Nemesis.Note($"done at dc{through.Number}: {change}");
            }

            return new Reply<T>(result, null);
        }
        catch (StoreException refusal) when (refusal.IsTransient || Refusals.Contains(refusal.Code))
        {
            LastRefusal = describe() is { } change ? $"{change}: {refusal.Message}" : LastRefusal;
            IsReplacementAdvised |= !cluster.IsHostile && refusal.Message.Contains(TopologyAgreement.ReplacementAdvice, StringComparison.Ordinal);
            if (refusal.Code == ErrorCode.OutcomeUnknown)
            {
                cluster.Nemesis.Note($"unknown at dc{through.Number}: {describe()}");
            }

            return new Reply<T>(default!, refusal.Code);
        }
    }

    /// <summary>The result of a request, which is valid only if there is no error.</summary>
    public readonly record struct Reply<T>(T Result, ErrorCode? Error)
    {
        public bool IsDone => Error is null;
    }
}
