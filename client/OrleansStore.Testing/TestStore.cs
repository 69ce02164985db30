using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Links;
using OrleansStore.Http;
using OrleansStore.Http.Hosting;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas;
using OrleansStore.Testing.Hosting;
using OrleansStore.Testing.Memory;

namespace OrleansStore.Testing;

/// <summary>A store of one datacenter for tests. It runs the server's code in this process, keeps its data in memory, and serves HTTP on loopback.</summary>
/// <remarks>Stores are independent of each other, so tests can run in parallel. Safe for concurrent use.</remarks>
public sealed class TestStore : IAsyncDisposable
{
    private const string Datacenter = "dc1";

    // Several buckets, so that tests meet the rules for transactions and scans across buckets.
    private const int BucketCount = 4;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan MaxClockOffset = TimeSpan.FromDays(3650);

    private readonly StoreDatacenter _datacenter;
    private readonly WebApplication _server;
    private readonly ConnectionSwitch _connections;
    private readonly ShiftedClock _clock;
    private int _isDisposed;

    private TestStore(StoreDatacenter datacenter, WebApplication server, ConnectionSwitch connections, ShiftedClock clock)
    {
        (_datacenter, _server, _connections, _clock) = (datacenter, server, connections, clock);
        Address = new Uri(server.Urls.Single());
        Client = new HttpStore(new StoreClientOptions { Endpoints = [Address], LearnsEndpoints = false }, clock);
    }

    /// <summary>A client with the default timeout. It is disposed of with the store.</summary>
    public HttpStore Client { get; }

    /// <summary>The address of the HTTP API, on a free port of 127.0.0.1.</summary>
    public Uri Address { get; }

    /// <summary>The connection string for <c>OrleansStore.Extensions</c>.</summary>
    public string ConnectionString => $"Endpoints={Address.GetLeftPart(UriPartial.Authority)}";

    /// <summary>The clock of the store. Give it to the code under test if that compares times with those of the store.</summary>
    public TimeProvider Clock => _clock;

    /// <summary>Starts an empty store, and returns when it serves requests.</summary>
    /// <param name="loggers">Receives the log of the server; null for no log.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="TimeoutException">The store was not ready within a minute.</exception>
    public static async Task<TestStore> StartAsync(ILoggerFactory? loggers = null, CancellationToken cancellationToken = default)
    {
        // The server must not run on the synchronization context of a test framework, which may have one thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        loggers ??= NullLoggerFactory.Instance;
        var (clock, connections) = (new ShiftedClock(), new ConnectionSwitch());
        var starting = StartDatacenterAsync(loggers, clock);
        var server = CreateServer(loggers, connections);
        StoreDatacenter? datacenter = null;
        try
        {
            datacenter = await starting;
            server.MapOrleansStore(datacenter.Store, new HttpFacadeOptions { Engine = "embedded", AllowsMultiplexing = true }, clock);
            await server.StartAsync(cancellationToken);
            await WaitUntilReadyAsync(datacenter, cancellationToken);

            // After a start, replicas wait out the leader lease that an earlier process may have granted. This store had no earlier process.
            clock.SkipTimestamps(new SiloOptions().Raft.LeaseDuration);
            return new TestStore(datacenter, server, connections, clock);
        }
        catch
        {
            await server.DisposeAsync();
            await (datacenter?.DisposeAsync() ?? ValueTask.CompletedTask);
            throw;
        }
    }

    /// <summary>Moves <see cref="Clock"/> forward, and returns when the records that have expired are gone. Locks and leases still run in real time.</summary>
    /// <param name="time">Not negative, and at most ten years in all.</param>
    /// <param name="cancellationToken">Ends the wait for the records.</param>
    /// <exception cref="StoreException">The store is disconnected.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The time is out of range.</exception>
    public async Task AdvanceClockAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, MaxClockOffset - _clock.Offset);

        // A transaction can return before its buckets have applied it, which starts a time to live. A scan waits for such transactions.
        await ScanUntilNoneExpiredAsync(cancellationToken);
        _clock.Advance(time);
        await ScanUntilNoneExpiredAsync(cancellationToken);
    }

    /// <summary>Breaks all connections, and every new one, until <see cref="Reconnect"/> is called. The store keeps running and keeps its data.</summary>
    public void Disconnect() => _connections.Set(isOn: false);

    /// <summary>Accepts connections again.</summary>
    public void Reconnect() => _connections.Set(isOn: true);

    /// <summary>Stops the store and discards its data. Requests in flight fail.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Client.Dispose();
        Disconnect();
        await _server.StopAsync();
        await _server.DisposeAsync();
        await _datacenter.DisposeAsync();
    }

    // Reads return an expired record until the leader of its bucket has removed it. A sleeping bucket wakes by itself for that.
    private async Task ScanUntilNoneExpiredAsync(CancellationToken cancellationToken)
    {
        var (now, keysOnly) = (_clock.GetUtcNow(), new ScanOptions { IncludeValues = false, Timeout = CallOptions.MaxTimeout });
        foreach (var keyspace in (await Client.ListKeyspacesAsync(keysOnly, cancellationToken)).Where(static keyspace => !keyspace.IsDeleting))
        {
            var records = Client.InKeyspace(keyspace.Name);
            while (await records.ScanAsync(keysOnly, cancellationToken).AnyAsync(item => item.ExpiresAt <= now, cancellationToken))
            {
                await Task.Delay(PollInterval, cancellationToken);
            }
        }
    }

    private static async Task<StoreDatacenter> StartDatacenterAsync(ILoggerFactory loggers, TimeProvider clock)
    {
        // The first start is mostly compilation, so the datacenter and the web server start on different threads.
        await Task.Yield();
        return await StoreDatacenter.StartAsync(
            new DatacenterOptions
            {
                Datacenter = Datacenter,
                Datacenters = [Datacenter],
                DataDirectory = "/memory",
                BucketCount = BucketCount,
                Router = new() { AllowsTestTime = true },
            },
            static _ => Task.FromResult<IPeerTransport>(new NoPeers()),
            new OpenGate(),
            new DatacenterEnvironment(clock, loggers.CreateLogger($"OrleansStore.{Datacenter}")) { Files = new MemoryFileSystem() });
    }

    private static WebApplication CreateServer(ILoggerFactory loggers, ConnectionSwitch connections)
    {
        var builder = StoreHttpServer.CreateBuilder(loggers);
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore();
            server.Listen(IPAddress.Loopback, 0, endpoint => endpoint.Use(next => connection => connections.ServeAsync(connection, next)));
        });
        return builder.Build();
    }

    private static async Task WaitUntilReadyAsync(StoreDatacenter datacenter, CancellationToken cancellationToken)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (datacenter.Store.NotReadyReason is { } reason)
        {
            if (TimeProvider.System.GetElapsedTime(started) > StartTimeout)
            {
                throw new TimeoutException($"The test store was not ready after {StartTimeout}: {reason}");
            }

            // If the datacenter has failed, this throws its exception.
            await await Task.WhenAny(datacenter.Completion, Task.Delay(PollInterval, cancellationToken));
        }
    }
}
