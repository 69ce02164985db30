using System.Runtime.CompilerServices;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>Registers and finds the instances of services. Get it from <see cref="HttpStore.Services"/>. Safe for concurrent use.</summary>
/// <remarks>
/// A store has one registry, which its Consul API shares. The methods use the client's default timeout, and throw <see cref="StoreException"/> if the store
/// refuses them or cannot be reached. Every change is safe to repeat.
/// </remarks>
public sealed class StoreServices
{
    private static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DefaultDeregisterAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan WatchRetryDelay = TimeSpan.FromSeconds(1);

    private readonly CallEnvironment _environment;

    internal StoreServices(CallEnvironment environment) => _environment = environment with { Keyspace = null };

    internal TimeProvider Time => _environment.Retries.Time;

    /// <summary>Registers an instance, or replaces it. With a time to live, it passes now and needs <see cref="SendHeartbeatAsync"/>.</summary>
    public async ValueTask RegisterAsync(ServiceRegistration registration, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(registration);
        var body = new InstanceBody(
            registration.Port, registration.Address, registration.Tags, registration.Metadata, registration.Weight, registration.Datacenter,
            registration.TimeToLive, registration.HttpCheck?.OriginalString, registration.TcpCheck, registration.CheckInterval, registration.CheckTimeout,
            registration.DeregisterAfter);
        await RunAsync(ServiceCalls.Register(registration.Name, registration.Id, body), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Registers an instance, and sends its heartbeats until the result is disposed of, which deregisters it.</summary>
    /// <remarks>By default, the time to live is 10 seconds, and the instance of a dead program is removed after 10 minutes.</remarks>
    public async ValueTask<LiveRegistration> KeepRegisteredAsync(ServiceRegistration registration, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(registration);
        registration = registration with
        {
            TimeToLive = registration.TimeToLive ?? DefaultTimeToLive,
            DeregisterAfter = registration.DeregisterAfter ?? DefaultDeregisterAfter,
        };
        await RegisterAsync(registration, cancellationToken).ConfigureAwait(false);
        return new LiveRegistration(this, registration);
    }

    /// <summary>Renews the time to live of an instance, and sets its status. Returns false if there is no such instance with a time to live.</summary>
    /// <param name="name">The name of the service.</param>
    /// <param name="id">The id of the instance.</param>
    /// <param name="status">The status that the instance reports.</param>
    /// <param name="output">A description for operators. A heartbeat that repeats the status and the output writes nothing.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<bool> SendHeartbeatAsync(
        string name, string id, ServiceHealth status = ServiceHealth.Passing, string? output = null, CancellationToken cancellationToken = default) =>
        RunAsync(ServiceCalls.Heartbeat(name, id, new(NameOf(status), output)), cancellationToken);

    /// <summary>Deregisters an instance. Returns false if it does not exist, which a repeated attempt of this call can also find.</summary>
    /// <param name="name">The name of the service.</param>
    /// <param name="id">The id of the instance.</param>
    /// <param name="node">The <see cref="ServiceInstanceInfo.Node"/> of the instance.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<bool> DeregisterAsync(string name, string id, string? node = null, CancellationToken cancellationToken = default) =>
        RunAsync(ServiceCalls.Deregister(name, id, node), cancellationToken);

    /// <summary>Makes an instance critical whatever its checks say, or ends that. Returns false if it does not exist.</summary>
    /// <param name="name">The name of the service.</param>
    /// <param name="id">The id of the instance.</param>
    /// <param name="enable">Whether maintenance mode is on. It survives a repeated registration.</param>
    /// <param name="reason">A description for operators.</param>
    /// <param name="node">The <see cref="ServiceInstanceInfo.Node"/> of the instance.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<bool> SetMaintenanceAsync(
        string name, string id, bool enable, string? reason = null, string? node = null, CancellationToken cancellationToken = default) =>
        RunAsync(ServiceCalls.SetMaintenance(name, id, node, new(enable, reason)), cancellationToken);

    /// <summary>Lists the services that this client may read, by name.</summary>
    public async ValueTask<IReadOnlyList<ListedService>> ListAsync(CancellationToken cancellationToken = default) =>
    [
        .. (await RunAsync(ServiceCalls.List(index: null), cancellationToken).ConfigureAwait(false)).Services
            .Select(static service => new ListedService(service.Name, service.Passing, service.Warning, service.Critical)),
    ];

    /// <summary>Returns the instances of a service. An unknown service has none.</summary>
    public async ValueTask<ServiceSnapshot> GetAsync(string name, CancellationToken cancellationToken = default) =>
        SnapshotOf(await RunAsync(ServiceCalls.Get(name, index: null), cancellationToken).ConfigureAwait(false));

    /// <summary>Returns the instances of a service now, and again after each change. Changes that follow each other quickly may come as one.</summary>
    /// <remarks>Only the first read fails if the store cannot be reached. After that, the watch waits for the store, and ends only if it is refused.</remarks>
    public async IAsyncEnumerable<ServiceSnapshot> WatchAsync(string name, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var answers = FollowAsync(index => ServiceCalls.Get(name, index), static each => each.Index, onOutage: null, cancellationToken);
        await foreach (var answer in answers.ConfigureAwait(false))
        {
            yield return SnapshotOf(answer);
        }
    }

    internal ValueTask<T> RunAsync<T>(JsonCall<T> call, CancellationToken cancellationToken) => _environment.RunAsync(call, (TimeSpan?)null, cancellationToken);

    /// <summary>Sends a heartbeat with short attempts, so that one frozen endpoint cannot use up the time to live.</summary>
    internal ValueTask<bool> RenewAsync(ServiceRegistration registration, ServiceHealth status, string? output, CancellationToken cancellationToken) =>
        _environment.KeepAliveAsync(
            ServiceCalls.Heartbeat(registration.Name, registration.Id, new(NameOf(status), output)),
            registration.TimeToLive < _environment.Options.Timeout ? registration.TimeToLive : _environment.Options.Timeout,
            cancellationToken);

    /// <summary>Repeats a query that waits for changes, and returns each answer with a new index.</summary>
    /// <param name="query">Creates the call for the last index, which is null at first.</param>
    /// <param name="indexOf">Returns the index of an answer.</param>
    /// <param name="onOutage">Called for each failure that is retried.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    internal async IAsyncEnumerable<T> FollowAsync<T>(
        Func<ulong?, JsonCall<T>> query, Func<T, ulong> indexOf, Action<StoreException>? onOutage, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A waiting query occupies a connection, as a watch does.
        var waiting = _environment with { Invoker = _environment.Watches.Value };
        for (ulong? index = null; ;)
        {
            T answer;
            try
            {
                answer = await waiting.RunAsync(query(index), (TimeSpan?)null, cancellationToken).ConfigureAwait(false);
            }
            catch (StoreException outage) when (index is not null && (outage.IsTransient || outage.Code == ErrorCode.KeyspaceDeleting))
            {
                onOutage?.Invoke(outage);
                await Task.Delay(WatchRetryDelay, Time, cancellationToken).ConfigureAwait(false);
                continue;
            }

            if (indexOf(answer) != index)
            {
                index = indexOf(answer);
                yield return answer;
            }
        }
    }

    private static ServiceSnapshot SnapshotOf(ServiceAnswer answer) => new(answer.Name, answer.Index, [.. answer.Instances.Select(InfoOf)]);

    private static ServiceInstanceInfo InfoOf(InstanceEntry entry) => new()
    {
        Id = entry.Id,
        Address = entry.Address,
        Port = entry.Port,
        Datacenter = entry.Datacenter,
        Status = HealthOf(entry.Status),
        Weight = entry.Weight,
        Tags = entry.Tags,
        Metadata = entry.Metadata,
        Checks = [.. entry.Checks.Select(static check => new ServiceCheckInfo(check.Id, check.Kind, HealthOf(check.Status), check.Output))],
        Node = entry.Node,
    };

    private static ServiceHealth HealthOf(string status) => status switch
    {
        InstanceEntry.Passing => ServiceHealth.Passing,
        InstanceEntry.Warning => ServiceHealth.Warning,
        _ => ServiceHealth.Critical,
    };

    private static string NameOf(ServiceHealth status) => status switch
    {
        ServiceHealth.Passing => InstanceEntry.Passing,
        ServiceHealth.Warning => InstanceEntry.Warning,
        ServiceHealth.Critical => InstanceEntry.Critical,
        _ => throw new ArgumentOutOfRangeException(nameof(status), status, "The status is not defined."),
    };
}
