using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Bench;

/// <summary>Sends requests through the client library. Each caller prefers one endpoint and fails over to the others.</summary>
internal sealed class ClientDriver : IBenchDriver
{
    private readonly BenchPlan _plan;
    private readonly TimeProvider _time;
    private readonly List<HttpStore> _stores;

    public ClientDriver(BenchPlan plan, IReadOnlyList<Uri> allEndpoints, TimeProvider time, ConnectionSecurity security)
    {
        _plan = plan;
        _time = time;
        _stores = [.. plan.Endpoints.Select((endpoint, index) => new HttpStore(
            security.Apply(new StoreClientOptions
            {
                Endpoints = [endpoint, .. allEndpoints.Where(other => other != endpoint)],
                LearnsEndpoints = false,
                PrefersLeaders = plan.Endpoints.Count > 1,
                Timeout = plan.Timeout,
                MaxConnectionsPerEndpoint = Math.Max((plan.Connections + plan.Endpoints.Count - 1 - index) / plan.Endpoints.Count, 1),
            }),
            time))];
    }

    public Task RunAsync(IReadOnlyList<ICallerScript> callers)
    {
        var random = new SplitMix64(_plan.Seed);

        // A file can be too large for each caller to have its own.
        var content = _plan.UsesFiles ? CreateValue(random) : null;
        return Task.WhenAll(callers.Select((caller, index) =>
        {
            var store = _stores[index % _stores.Count];
            return RunAsync(caller, _plan.Keyspace is { } keyspace ? store.InKeyspace(keyspace) : store, content ?? CreateValue(random));
        }));
    }

    public void Dispose() => _stores.ForEach(store => store.Dispose());

    private byte[] CreateValue(SplitMix64 random)
    {
        var value = new byte[_plan.ValueBytes];
        for (var i = 0; i < value.Length; i++)
        {
            value[i] = (byte)random.Next(256);
        }

        return value;
    }

    private async Task RunAsync(ICallerScript caller, HttpStore store, byte[] value)
    {
        while (caller.TryBegin(_time.GetTimestamp(), out var request))
        {
            caller.End(await SendAsync(store, request, value), _time.GetTimestamp());
        }
    }

    private async ValueTask<BenchReply> SendAsync(HttpStore store, BenchRequest request, byte[] value)
    {
        var key = BenchKeys.Of(_plan.KeyPrefix, request.Key);
        var condition = request.Operation != BenchOperation.ConditionalPut ? WriteCondition.None
            : request.Revision == 0 ? WriteCondition.NotExists
            : WriteCondition.RevisionIs(new Revision(request.Revision));
        try
        {
            if (_plan.UsesFiles)
            {
                return await FileRequests.SendAsync(store.Files, key, request.Operation, condition, value);
            }

            if (request.Operation == BenchOperation.Get)
            {
                var item = await store.GetAsync(key);
                return item is null ? BenchReply.Failed(BenchReply.NotFound) : BenchReply.Served(item.Revision.Value);
            }

            return await store.PutAsync(key, value, condition) is WriteOutcome.Applied applied
                ? BenchReply.Served(applied.Revision.Value)
                : BenchReply.Failed(BenchReply.PreconditionFailed);
        }
        catch (StoreException e)
        {
            return BenchReply.Failed(Failures.NameOf(e.Code));
        }
    }
}
