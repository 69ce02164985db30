using System.Data.Common;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Links;
using OrleansStore.Service;
using OrleansStore.Service.Replicas;

namespace OrleansStore.Grains.Hosting;

/// <summary>One datacenter on the Orleans engine, with a dedicated silo that runs only the store.</summary>
/// <remarks>
/// Cluster bootstrap (formation) runs in the background. <see cref="Store"/> accepts calls immediately, and reports why it is not ready until it is.
/// </remarks>
public sealed partial class OrleansDatacenter : IAsyncDisposable
{
    // The time allowed in addition to stopping the store. Orleans records its departure in the membership table, and keeps retrying if the table is
    // unreachable.
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(2);

    // A silo that ended in this process a moment ago may still be closing its ports.
    private static readonly TimeSpan PortTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PortRetryDelay = TimeSpan.FromMilliseconds(50);

    private readonly IHost _host;
    private readonly StoreEngine _engine;
    private readonly PeerCredentials? _credentials;
    private readonly OrleansStoreOptions _options;
    private readonly ILogger _logger;
    private int _isStopped;

    private OrleansDatacenter(IHost host, PeerCredentials? credentials, OrleansStoreOptions options, ILogger logger)
    {
        _host = host;
        _engine = host.Services.GetRequiredService<StoreEngine>();
        Completion = Task.WhenAny(_engine.Datacenter.Completion, ((SiloFailure)host.Services.GetRequiredService<IFatalErrorHandler>()).Failed).Unwrap();
        _credentials = credentials;
        credentials?.ReportTo(_engine.Datacenter.Store);
        _options = options;
        _logger = logger;
    }

    /// <summary>The store, through this datacenter.</summary>
    public IStoreService Store => _engine.Store;

    /// <summary>The name of this datacenter.</summary>
    public string Name => _engine.Datacenter.Name;

    /// <summary>The current activity of this silo's buckets.</summary>
    public BucketActivity Activity => _engine.Datacenter.Buckets.Activity;

    /// <summary>Completes when the datacenter has stopped. Faults if it cannot continue, in which case the process must exit.</summary>
    public Task Completion { get; }

    /// <summary>The grain factory for calling this cluster's grains from non-grain code.</summary>
    public IGrainFactory Grains => Services.GetRequiredService<IGrainFactory>();

    internal string SiloName => _engine.Datacenter.Uplink.Local.Name;

    /// <summary>Whether the cluster has declared this silo dead. It can rejoin only by a new start.</summary>
    internal bool IsEvicted => Services.GetRequiredService<ISiloStatusOracle>().CurrentStatus == SiloStatus.Dead
        && ((SiloFailure)Services.GetRequiredService<IFatalErrorHandler>()).Failed.IsFaulted;

    internal IServiceProvider Services => _host.Services;

    /// <summary>Starts the silo, locks the data folder and begins to form or rejoin the store.</summary>
    /// <param name="options">The options.</param>
    /// <param name="loggers">The logger factory, which the caller still owns.</param>
    /// <exception cref="ArgumentException">The options are invalid. The message lists all errors.</exception>
    /// <exception cref="StoreException">
    /// The data folder is in use, belongs to another datacenter, or holds a store that was created with different settings.
    /// </exception>
    /// <exception cref="CorruptionException">A file is damaged. The message names the file and the offset.</exception>
    /// <exception cref="IOException">The folder cannot be used, or a port is still taken after 2 s.</exception>
    public static async Task<OrleansDatacenter> StartAsync(OrleansDatacenterOptions options, ILoggerFactory loggers)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(loggers);
        if (options.Validate() is { Count: > 0 } mistakes)
        {
            throw new ArgumentException(string.Join(' ', mistakes), nameof(options));
        }

        await RequireFreeAsync(options, options.SiloPort);
        await RequireFreeAsync(options, options.GatewayPort);
        var credentials = options.Store.Security.Load(options.Store.Datacenter);
        var logger = loggers.CreateLogger($"OrleansStore.{options.Store.Datacenter}");
        credentials?.Watch(logger, options.Store.Time ?? TimeProvider.System);
        var listeners = new SiloListeners();
        var host = Build(options, credentials, listeners, loggers);
        try
        {
            await host.StartAsync();
            return new OrleansDatacenter(host, credentials, options.Store, logger);
        }
        catch
        {
            // Stop the host first. Otherwise its running components would use disposed services and crash the process with their own exception.
            await AbandonAsync(host.StopAsync(new CancellationToken(canceled: true)), LeaveTimeout, logger);
            await listeners.CloseAsync();
            await AbandonAsync(DisposeAsync(host).AsTask(), LeaveTimeout / 2, logger);
            credentials?.Dispose();
            throw;
        }
    }

    /// <summary>Stops gracefully: refuses new requests, transfers leadership, finishes requests in flight, closes the log and leaves the cluster.</summary>
    /// <remarks>
    /// The departure is recorded in the membership table. If the table is unreachable, the silo does not wait for it, and the other silos detect the departure
    /// as they would a crash.
    /// </remarks>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) == 0)
        {
            // Half of the time is for leaving gracefully, and half for the remaining work after cancellation.
            using var clean = new CancellationTokenSource(_options.StopPatience + (LeaveTimeout / 2));
            await EndAsync(_host.StopAsync(clean.Token), _options.StopPatience + LeaveTimeout, _logger);
            await DisposeAsync();
        }
    }

    /// <summary>Stops immediately. Requests in flight get an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, 1) == 0)
        {
            await EndAsync(_host.StopAsync(new CancellationToken(canceled: true)), LeaveTimeout, _logger);
        }

        await EndAsync(DisposeAsync(_host).AsTask(), LeaveTimeout / 2, _logger);
        _credentials?.Dispose();
    }

    /// <summary>Waits for a shutdown task, up to a timeout.</summary>
    private static async Task EndAsync(Task ending, TimeSpan timeout, ILogger logger)
    {
        try
        {
            await ending.WaitAsync(timeout);
        }
        catch (TimeoutException)
        {
            LogAbandoned(logger, timeout);
        }
        catch (Exception reason) when (reason is OperationCanceledException or DbException)
        {
            // Orleans could not reach its table, or its own timeout passed.
            LogLeftUnclean(logger, reason);
        }
    }

    /// <summary>Cleans up after a failed start without hiding the reason of that failure.</summary>
    private static async Task AbandonAsync(Task ending, TimeSpan timeout, ILogger logger)
    {
        try
        {
            await EndAsync(ending, timeout, logger);
        }
        catch (Exception reason) when (reason is InvalidOperationException or ArgumentNullException)
        {
            // Orleans refuses to stop a silo that has not finished starting, and the host cannot stop services that it has failed to create.
            LogNotStopped(logger, reason);
        }
    }

    private static IHost Build(OrleansDatacenterOptions options, PeerCredentials? credentials, SiloListeners listeners, ILoggerFactory loggers)
    {
        var store = options.Store;

        // Disable the defaults, so that no outside configuration, environment variable or logging provider affects the silo.
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true, ApplicationName = store.Datacenter });
        builder.Services.Replace(ServiceDescriptor.Singleton(loggers));
        builder.Services.AddSingleton<IFatalErrorHandler>(new SiloFailure(store.Datacenter));
        builder.UseOrleans(silo =>
        {
            Cluster(silo, options);
            silo.Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (store.Datacenter, store.ServiceId));

            // The default cache is for a million grains, and takes 18 MB while it is empty. The entries of deleted buckets stay until it is full.
            var replicas = MemoryPlan.OfProcess(store.Buckets.MemoryLimitBytes).Replicas;
            silo.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = (int)Math.Clamp(replicas, 1024, ushort.MaxValue));
            silo.Configure<EndpointOptions>(endpoint =>
                (endpoint.AdvertisedIPAddress, endpoint.SiloPort, endpoint.GatewayPort) = (options.Address, options.SiloPort, options.GatewayPort));
            if (options.GatewayConnections is { } connections)
            {
                silo.Configure<SiloConnectionOptions>(silos => silos.ConfigureGatewayInboundConnection(connections));
            }

            if (store.Backup.Targets.Count > 0)
            {
                // A lost reminder is registered again within two minutes, so it needs no table.
                silo.UseInMemoryReminderService();
                options.BackupStorage?.Invoke(silo);
            }

            silo.AddOrleansStore(configured =>
            {
                Copy(store, configured);
                configured.IsOnlySilo = options.Clustering is null;
            });
            if (credentials is not null)
            {
                silo.UseTls(credentials, store.Datacenter);
            }
        });
        listeners.Track(builder.Services);
        return builder.Build();
    }

    private static void Cluster(ISiloBuilder silo, OrleansDatacenterOptions options)
    {
        (options.Clustering ?? SiloBuilderExtensions.UseGossipClustering)(silo);
        var hasDatabase = options.Store.Postgres is not null;
        if (!hasDatabase)
        {
            silo.AddOrleansStoreMetadata();
        }

        // Safety does not depend on evictions, because claims and folder locks decide ownership. With a database, the buckets of a dead silo wait for its
        // eviction, so one vote suffices. Orleans itself asks for no second vote in a cluster of two.
        var votes = hasDatabase ? 1 : 2;
        silo.Configure<ClusterMembershipOptions>(membership =>
        {
            (membership.ProbeTimeout, membership.NumMissedProbesLimit, membership.NumVotesForDeathDeclaration) = (options.SiloTimeout / 3, 3, votes);

            // By default, probe timeouts for a frozen silo keep growing and an open socket counts as alive, so detection takes 12 s.
            (membership.MaxProbeTimeout, membership.EnableConnectionLivenessCheck) = (membership.ProbeTimeout, false);
            (membership.TableRefreshTimeout, membership.IAmAliveTablePublishTimeout) = (TimeSpan.FromSeconds(5), options.SiloTimeout);
        });
    }

    // Orleans opens its ports so that two processes can share one, and each would then get half of the connections. Binding the port here first reports the
    // conflict before anything starts.
    private static async Task RequireFreeAsync(OrleansDatacenterOptions options, int port)
    {
        for (var began = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                using var socket = new Socket(options.Address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(new IPEndPoint(options.Address, port));
                socket.Listen();
                return;
            }
            catch (SocketException reason) when (reason.SocketErrorCode != SocketError.AddressAlreadyInUse || Stopwatch.GetElapsedTime(began) > PortTimeout)
            {
                throw new IOException($"{options.Store.Datacenter} cannot listen on {options.Address}:{port}: {reason.Message}", reason);
            }
            catch (SocketException)
            {
                await Task.Delay(PortRetryDelay);
            }
        }
    }

    private static void Copy(OrleansStoreOptions from, OrleansStoreOptions to)
    {
        foreach (var (name, gateways) in from.Remotes)
        {
            to.Remotes[name] = gateways;
        }

        (to.Datacenter, to.ServiceId, to.DataDirectory, to.Postgres) = (from.Datacenter, from.ServiceId, from.DataDirectory, from.Postgres);
        (to.Seeds, to.Silo, to.PublicGateway, to.SiblingWait) = (from.Seeds, from.Silo, from.PublicGateway, from.SiblingWait);
        (to.BucketCount, to.Primary, to.Join, to.Encryption) = (from.BucketCount, from.Primary, from.Join, from.Encryption);
        to.NewStoreFile = from.NewStoreFile;
        (to.StopPatience, to.Security, to.Access, to.Time, to.Backup) = (from.StopPatience, from.Security, from.Access, from.Time, from.Backup);
        (to.Links, to.Storage, to.Blocks, to.Buckets, to.Router) = (from.Links, from.Storage, from.Blocks, from.Buckets, from.Router);
    }

    [LoggerMessage(20, LogLevel.Warning, "The silo could not leave its cluster within {Timeout} and stops without waiting any longer")]
    private static partial void LogAbandoned(ILogger logger, TimeSpan timeout);

    [LoggerMessage(21, LogLevel.Warning, "The silo left its cluster, but could not record that in the membership table")]
    private static partial void LogLeftUnclean(ILogger logger, Exception reason);

    [LoggerMessage(22, LogLevel.Debug, "The silo failed to start and could not be stopped cleanly")]
    private static partial void LogNotStopped(ILogger logger, Exception reason);

    private static ValueTask DisposeAsync(IHost host)
    {
        if (host is IAsyncDisposable disposable)
        {
            return disposable.DisposeAsync();
        }

        host.Dispose();
        return ValueTask.CompletedTask;
    }
}
