using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Grains.Hosting;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Hosting;

public sealed class OrleansDatacenterTests
{
    [Fact]
    public async Task Start_WaitsForAPortThatIsBeingClosed_AndRefusesOneThatStaysTaken()
    {
        using var folder = new TestFolder();
        var options = new OrleansDatacenterOptions
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc1", DataDirectory = folder.Path },
        };
        using var taken = new TcpListener(IPAddress.Loopback, options.GatewayPort);
        taken.Start();
        var refused = await Assert.ThrowsAsync<IOException>(() => OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance));
        Assert.Contains($"dc1 cannot listen on 127.0.0.1:{options.GatewayPort}", refused.Message, StringComparison.Ordinal);

        var starting = OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance);
        Assert.False(starting.IsCompleted);
        taken.Stop();
        await using var datacenter = await starting;
        Assert.Equal("dc1", datacenter.Name);
    }

    [Fact]
    public async Task FailedStart_FreesItsPorts_ForTheNextAttempt()
    {
        using var folder = new TestFolder();
        var options = new OrleansDatacenterOptions
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc1", DataDirectory = folder.Path },
            Clustering = static silo => silo.UseLocalhostClustering()
                .AddStartupTask(static (_, _) => throw new TimeoutException("The database is away."), ServiceLifecycleStage.RuntimeServices),
        };

        await Assert.ThrowsAsync<TimeoutException>(() => OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance));
        await Assert.ThrowsAsync<TimeoutException>(() => OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance));
    }

    [Fact]
    public async Task Start_NamesAFormationRecord_ThatItCannotRead()
    {
        using var folder = new TestFolder();
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(folder.Child("dc1")).FullName, "formation.bin"), "damaged");
        var options = new OrleansDatacenterOptions
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc1", DataDirectory = folder.Path },
        };

        var refused = await Assert.ThrowsAsync<CorruptionException>(() => OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance));

        Assert.Contains("formation.bin", refused.Message, StringComparison.Ordinal);
    }

    // Without clustering each would be a cluster of its own, and take the buckets from the other with every request.
    [PostgresFact]
    public async Task SecondSilo_IsRefused_WhereNobodyToldItOfTheFirst()
    {
        await using var server = await PostgresServer.StartAsync();
        var database = await server.CreateStoreAsync();
        await using var first = await OrleansDatacenter.StartAsync(Options(), NullLoggerFactory.Instance);

        var refused = await Assert.ThrowsAsync<StoreException>(() => OrleansDatacenter.StartAsync(Options(), NullLoggerFactory.Instance));
        Assert.Equal(ErrorCode.DataFolderInUse, refused.Code);

        OrleansDatacenterOptions Options() => new()
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc1", Postgres = database },
        };
    }

    // Each would have a store of its own, and a bucket now the one and now the other.
    [Fact]
    public async Task SecondSiloOfACluster_IsRefused_WithoutASeed()
    {
        using var folder = new TestFolder();
        var primary = new IPEndPoint(IPAddress.Loopback, FreePorts.Take());
        using var first = Build("a", primary.Port);
        await first.StartAsync();
        using var second = Build("b", FreePorts.Take());

        var refused = await Assert.ThrowsAsync<StoreException>(() => second.StartAsync());

        Assert.Contains("name its gateway as a seed", refused.Message, StringComparison.Ordinal);
        await first.StopAsync();

        IHost Build(string data, int siloPort)
        {
            var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
            builder.UseOrleans(silo => silo
                .UseLocalhostClustering(siloPort, FreePorts.Take(), primary, serviceId: "shop", clusterId: "dc1")
                .AddOrleansStore(store => (store.Datacenter, store.ServiceId, store.DataDirectory) = ("dc1", "shop", Path.Combine(folder.Path, data))));
            return builder.Build();
        }
    }

    // It would look alive, keep its place in the cluster, and serve nothing.
    [Fact]
    public async Task Silo_IsAskedToEnd_WhenItsStoreCannotGoOn()
    {
        using var folder = new TestFolder();
        var options = new OrleansDatacenterOptions
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc1", DataDirectory = folder.Path },
        };
        await using (var datacenter = await OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance))
        {
            await Until.TrueAsync("the store serves", () => datacenter.Store.NotReadyReason is null);
            await datacenter.StopAsync();
        }

        Directory.Delete(Assert.Single(Directory.GetDirectories(folder.Path, "wal", SearchOption.AllDirectories)), recursive: true);
        await using var damaged = await OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance);

        var stopping = damaged.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        await Until.TrueAsync("the silo is asked to end", () => stopping.IsCancellationRequested);
        await Assert.ThrowsAsync<CorruptionException>(() => damaged.Completion);
    }

    // A silo that stood still was declared dead by the others: the runtime would abort the process, with a core dump.
    [Fact]
    public async Task Datacenter_SaysWhyItCannotGoOn_WhenTheRuntimeGivesUp()
    {
        using var folder = new TestFolder();
        var options = new OrleansDatacenterOptions
        {
            SiloPort = FreePorts.Take(),
            GatewayPort = FreePorts.Take(),
            Store = new OrleansStoreOptions { Datacenter = "dc1", DataDirectory = folder.Path },
        };
        await using var datacenter = await OrleansDatacenter.StartAsync(options, NullLoggerFactory.Instance);
        Assert.False(datacenter.Completion.IsCompleted);

        datacenter.Services.GetRequiredService<IFatalErrorHandler>().OnFatalException(this, "I have been told I am dead", new InvalidOperationException());

        var reason = await Assert.ThrowsAsync<StoreException>(() => datacenter.Completion);
        Assert.Contains("dc1 cannot continue", reason.Message, StringComparison.Ordinal);
        Assert.Contains("told I am dead", reason.Message, StringComparison.Ordinal);
    }
}
