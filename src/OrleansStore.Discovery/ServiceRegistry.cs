using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using OrleansStore.Discovery.Access;
using OrleansStore.Discovery.Checks;
using OrleansStore.Discovery.Diagnostics;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Discovery.Writes;
using OrleansStore.Placement;
using OrleansStore.Service;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Work;

namespace OrleansStore.Discovery;

/// <summary>The registry of nodes, service instances and health checks, as one process serves it. It runs checks until it is disposed of.</summary>
/// <remarks>
/// Every call passes the request pipeline with the caller's principal, and reports a failure as a <see cref="StoreException"/>. Every change is atomic and
/// safe to repeat. A change that alters nothing writes nothing. Safe for concurrent use.
/// </remarks>
internal sealed class ServiceRegistry : IAsyncDisposable
{
    /// <summary>The keyspace that holds the registry. The first registration creates it.</summary>
    public const string Keyspace = RegistryKeys.Keyspace;

    /// <summary>The protocol under which datacenters announce their Consul ports.</summary>
    public const string Protocol = "consul";

    private readonly TimeProvider _time;
    private readonly RegistryStore _store;
    private readonly RegistryView _view;
    private readonly RegistryReader _reader;
    private readonly RegistryWriter _writer;
    private readonly AllowedNetworks _networks;
    private readonly Prober _prober;
    private readonly RegistryMetrics _metrics;
    private readonly WorkGroup _work;
    private readonly RunnerElection _election;

    /// <param name="store">The service of the default keyspace, for which <see cref="Supports"/> is true; not owned.</param>
    /// <param name="options">The settings.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">Not owned.</param>
    public ServiceRegistry(IStoreService store, RegistryOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        var log = loggers.CreateLogger("OrleansStore.Discovery");
        _time = time;
        _store = new RegistryStore((StoreRouter)store, time);
        _view = new RegistryView(_store);
        _reader = new RegistryReader(_store, _view, time);
        _writer = new RegistryWriter(_store, _view);
        _networks = new AllowedNetworks(options.CheckNetworks);
        _prober = new Prober(_networks, time);
        _metrics = new RegistryMetrics(store.Datacenter, _view, _reader);
        _election = new RunnerElection(new CheckEnvironment(_store, _view, _writer, _prober, _metrics, time, log));
        _work = new WorkGroup(_store.Router.Status.Supervisor ?? new Supervisor(time, log), time, TaskScheduler.Default);
        _view.Start(_work);
        _election.Start(_work);
    }

    /// <summary>The names of the store's datacenters: this one first, then the reachable ones by round-trip time, then the others.</summary>
    public ImmutableArray<string> Datacenters
    {
        get
        {
            var router = _store.Router;
            var distances = router.Status.Links().Where(static link => link.State == LinkState.Up)
                .ToLookup(link => router.Map.Topology.HomeOf(link.Peer), static link => link.RoundTrip);
            return
            [
                .. from datacenter in router.Map.Topology.Datacenters
                   orderby datacenter.Name != router.Datacenter, distances[datacenter.Id].Min() ?? TimeSpan.MaxValue
                   select datacenter.Name,
            ];
        }
    }

    /// <summary>Whether a service is the store itself. An application's own implementation of the interface cannot hold a registry.</summary>
    public static bool Supports(IStoreService store) => store is StoreRouter { DefaultKeyspace.IsDefault: true };

    public Task RegisterAsync(Registration registration, RequestContext context, CancellationToken cancellationToken)
    {
        var node = registration.Node with { Datacenter = registration.Node.Datacenter is "" ? _store.Router.Datacenter : registration.Node.Datacenter };
        var instance = registration.Instance is { Datacenter: "" } given ? given with { Datacenter = node.Datacenter } : registration.Instance;
        registration = registration with { Node = node, Instance = instance };
        var change = new Change("register-service", node.Name, state => AccessKeys.OfRegistration(state, registration), Edit)
        {
            Validate = () => Validate(registration),
            Checks = registration.Checks,
            Renewed = [.. registration.Checks.Select(static check => check.Id)],
        };
        return ChangeAsync(change, context, cancellationToken);

        NodeState Edit(NodeState state) => NodeEdits.Register(state, registration);
    }

    /// <summary>Deletes an instance and its checks. Returns false if it does not exist.</summary>
    public Task<bool> DeregisterInstanceAsync(string node, string instanceId, RequestContext context, CancellationToken cancellationToken) => ChangeAsync(
        new("deregister-service", node, state => AccessKeys.OfInstance(state, instanceId), state => NodeEdits.RemoveInstance(state, instanceId)),
        context,
        cancellationToken);

    /// <summary>Deletes a check. Returns false if it does not exist.</summary>
    public Task<bool> DeregisterCheckAsync(string node, string checkId, RequestContext context, CancellationToken cancellationToken) => ChangeAsync(
        new("deregister-check", node, state => AccessKeys.OfCheck(state, checkId), state => NodeEdits.RemoveCheck(state, checkId)), context, cancellationToken);

    /// <summary>Deletes a node with its instances and checks. Returns false if it does not exist.</summary>
    public Task<bool> DeregisterNodeAsync(string node, RequestContext context, CancellationToken cancellationToken) =>
        ChangeAsync(new("deregister-node", node, _ => [AccessKeys.OfNode(node)], NodeEdits.RemoveNode), context, cancellationToken);

    /// <summary>Sets the status of a TTL or external check, and renews its time to live. Returns false if the check does not exist.</summary>
    public Task<bool> UpdateCheckAsync(
        string node, string checkId, CheckStatus status, string output, RequestContext context, CancellationToken cancellationToken)
    {
        return ChangeAsync(new("update-check", node, state => AccessKeys.OfCheck(state, checkId), Edit) { Renewed = [checkId] }, context, cancellationToken);

        NodeState? Edit(NodeState state) => state.Checks.GetValueOrDefault(checkId)?.Kind is null or CheckKind.Ttl or CheckKind.External
            ? NodeEdits.SetStatus(state, checkId, status, output)
            : throw RegistrationRules.Invalid($"The check '{checkId}' is not a TTL check, so its status cannot be set.");
    }

    /// <summary>Switches the maintenance mode of an instance, or of the node for a null id. Returns false if the instance does not exist.</summary>
    public Task<bool> SetMaintenanceAsync(
        RegistryNode node, string? instanceId, bool enable, string reason, RequestContext context, CancellationToken cancellationToken)
    {
        node = node.Datacenter is "" ? node with { Datacenter = _store.Router.Datacenter } : node;
        var change = new Change(
            "set-maintenance",
            node.Name,
            state => instanceId is null ? [AccessKeys.OfNode(node.Name)] : AccessKeys.OfInstance(state, instanceId),
            state => NodeEdits.SetMaintenance(state, node, instanceId, enable, reason));
        return ChangeAsync(change with { Validate = () => Validate(new Registration(node)) }, context, cancellationToken);
    }

    /// <summary>Makes a lease end in the command in which one of some checks turns critical or is deleted.</summary>
    /// <returns>Null if the session is tied to all checks. Otherwise it is tied to none, and the result says why, in the words of Consul.</returns>
    public Task<string?> TieSessionAsync(
        string node, ImmutableArray<string> checkIds, LeaseId session, RequestContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(new RegistryRequest<string?>(_store, "tie-session", async (request, caller, token) =>
        {
            RegistrationRules.RequireNodeName(node);
            string? obstacle = null;
            ImmutableArray<string> ids = [.. checkIds.Distinct()];
            var isTied = await _writer.TieAsync(RegistryKeys.Fold(node), ids, session, IsHealthyAsync, new Deadline(caller.Timeout, _time), token);
            return isTied ? null : obstacle ?? $"invalid session {session}";

            async ValueTask<bool> IsHealthyAsync(NodeState state)
            {
                await request.RequireAsync(StoreAction.Read, ids.Remove(HealthCheck.AgentId).SelectMany(id => AccessKeys.OfCheck(state, id)), caller, token);
                return (obstacle = NodeEdits.FindSessionObstacle(state, ids)) is null;
            }
        }), context, cancellationToken);

    /// <summary>Returns all instances of a service, in all datacenters and with any status.</summary>
    public Task<RegistryAnswer<ImmutableArray<ServiceEntry>>> GetServiceAsync(
        string name, RegistryQuery query, RequestContext context, CancellationToken cancellationToken)
    {
        RegistrationRules.RequireServiceName(name);
        var request = Query("get-service", Topic.Service(name), query, (state, _) => state.EntriesOf(name), reads: AccessKeys.OfService(name));
        return ExecuteAsync(request, context, cancellationToken);
    }

    /// <summary>Lists the services by name. Unless it wakes on health, a waiting query ignores changes of checks.</summary>
    public Task<RegistryAnswer<ImmutableArray<ServiceSummary>>> ListServicesAsync(
        bool wakeOnHealth, RegistryQuery query, RequestContext context, CancellationToken cancellationToken) => ExecuteAsync(
            Query("list-services", wakeOnHealth ? Topic.Everything : Topic.Catalog, query, VisibleItems.Services), context, cancellationToken);

    /// <summary>Returns a node; the value is null if it does not exist.</summary>
    public Task<RegistryAnswer<NodeEntry?>> GetNodeAsync(string name, RegistryQuery query, RequestContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(
            Query("get-node", Topic.Node(name), query, (state, rights) => VisibleItems.Node(state.NodeOf(RegistryKeys.Fold(name)), rights)),
            context,
            cancellationToken);

    /// <summary>Lists the nodes by name. Unless it wakes on health, a waiting query ignores changes of checks.</summary>
    public Task<RegistryAnswer<ImmutableArray<NodeEntry>>> ListNodesAsync(
        bool wakeOnHealth, RegistryQuery query, RequestContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(Query("list-nodes", wakeOnHealth ? Topic.Everything : Topic.Catalog, query, VisibleItems.Nodes), context, cancellationToken);

    /// <summary>Returns the nodes and instances that were registered with an IP address.</summary>
    public Task<RegistryAnswer<ImmutableArray<AddressOwner>>> FindAddressAsync(
        IPAddress address, RegistryQuery query, RequestContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(Query("find-address", Topic.Catalog, query, (state, rights) => VisibleItems.Owners(state, address, rights)), context, cancellationToken);

    /// <summary>Lists the store's own datacenters, the nearest first. It needs no majority, and no right, because Consul shows its peers to everyone.</summary>
    public async Task<ImmutableArray<StoreServer>> ListServersAsync(RequestContext context, CancellationToken cancellationToken)
    {
        var (router, own) = (_store.Router, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) });
        var addresses = await new FrontAddresses(router.Service, Protocol, Keyspace).ListAsync(own, cancellationToken);
        var (topology, client) = (router.Map.Topology, router.Environment.Client);
        return [.. Datacenters.Select(Describe)];

        // A datacenter has the address of one of its silos, if possible of a reachable one.
        StoreServer Describe(string datacenter)
        {
            var silos = topology.Silos.Where(silo => topology.HomeNameOf(silo.Id) == datacenter).OrderBy(silo => !client.IsReachable(silo.Id)).ToList();
            var url = silos.Select(silo => addresses.GetValueOrDefault(silo.Name)).FirstOrDefault(static address => address is not null);
            return new StoreServer(datacenter, url is null ? null : new(url), silos.Exists(silo => client.IsReachable(silo.Id)));
        }
    }

    /// <summary>Stops the checks and releases their locks, so that another process takes over at once. Call it while the engine still runs.</summary>
    public async Task StopAsync()
    {
        await _work.StopAsync();
        await _election.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _metrics.Dispose();
        _prober.Dispose();
    }

    private void Validate(Registration registration)
    {
        RegistrationRules.Validate(registration);
        var known = Datacenters;
        if (Array.Find([registration.Node.Datacenter, registration.Instance?.Datacenter], name => name is not null && !known.Contains(name)) is { } unknown)
        {
            throw RegistrationRules.Invalid($"The store has no datacenter '{unknown}'. It has {string.Join(", ", known.Order(StringComparer.Ordinal))}.");
        }

        foreach (var check in registration.Checks)
        {
            _networks.Validate(check);
        }
    }

    private Task<bool> ChangeAsync(Change change, RequestContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(new RegistryRequest<bool>(_store, change.Operation, (request, caller, token) =>
        {
            RegistrationRules.RequireNodeName(change.Node);
            change.Validate?.Invoke();
            return _writer.EditAsync(RegistryKeys.Fold(change.Node), EditAsync, change.Renewed, new Deadline(caller.Timeout, _time), token);

            async ValueTask<NodeState?> EditAsync(NodeState state)
            {
                await request.RequireAsync(StoreAction.Write, change.Keys(state), caller, token);
                await AdmitChecksAsync(change.Checks, request, caller, token);
                return change.Edit(state);
            }
        }), context, cancellationToken);

    private async ValueTask AdmitChecksAsync(ImmutableArray<HealthCheck> checks, RegistryRequest<bool> request, RequestContext caller, CancellationToken token)
    {
        // An alias reveals the status of its target.
        var deadline = new Deadline(caller.Timeout, _time);
        foreach (var alias in checks.Where(static check => check.Kind == CheckKind.Alias))
        {
            var target = await _view.ReadNodeAsync(RegistryKeys.Fold(alias.AliasNode!), deadline, token);
            await request.RequireAsync(StoreAction.Read, [AccessKeys.OfAliasTarget(target, alias)], caller, token);
        }
    }

    private RegistryRequest<RegistryAnswer<T>> Query<T>(
        string operation, Topic topic, RegistryQuery query, Func<RegistryState, KeyspaceRights?, T> select, StoreKey? reads = null)
    {
        return new(_store, operation, RunAsync)
        {
            Reads = reads,
            IsStale = query.AllowStale,
            Waits = query.Wait > TimeSpan.Zero && query.AfterIndex > 0,
        };

        async Task<RegistryAnswer<T>> RunAsync(RegistryRequest<RegistryAnswer<T>> request, RequestContext caller, CancellationToken token)
        {
            var (state, index) = await _reader.ReadAsync(topic, query, caller.Timeout, token);

            // The periodic check alone would reveal a change for a moment after the right has ended.
            await (request.Supervision?.CheckAsync() ?? Task.CompletedTask);
            token.ThrowIfCancellationRequested();
            return new(select(state, request.Rights), index);
        }
    }

    private Task<T> ExecuteAsync<T>(RegistryRequest<T> request, RequestContext context, CancellationToken cancellationToken) =>
        _store.Router.Service.ExecuteAsync(request, context, cancellationToken).AsTask();

    /// <summary>A change of one node.</summary>
    /// <param name="Operation">Its name in metrics and in the audit log.</param>
    /// <param name="Node">The name of the node.</param>
    /// <param name="Keys">Returns the keys on which the caller needs the right to write, for a state of the node.</param>
    /// <param name="Edit">Returns the new state, or null if the subject of the change does not exist.</param>
    private sealed record Change(string Operation, string Node, Func<NodeState, IEnumerable<StoreKey>> Keys, Func<NodeState, NodeState?> Edit)
    {
        public Action? Validate { get; init; }

        /// <summary>The checks that it registers.</summary>
        public ImmutableArray<HealthCheck> Checks { get; init; } = [];

        /// <summary>The ids of the checks whose time to live starts again.</summary>
        public ImmutableArray<string> Renewed { get; init; } = [];
    }
}
