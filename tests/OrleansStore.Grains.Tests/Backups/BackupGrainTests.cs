using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Archive.Targets;
using OrleansStore.Backup;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Schedules;
using OrleansStore.Client;
using OrleansStore.Grains.Backups;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Storage.Testing;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Backups;

public sealed class BackupGrainTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public async Task Reminder_RunsASchedule_ThatAnotherDatacenterHasSet()
    {
        var target = new MemoryBackupTarget();
        var backup = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["main"] = target } };
        var options = new OrleansStoreOptions { DataDirectory = _folder.Path, BucketCount = 2, Backup = backup };
        await using var datacenter = await OrleansDatacenter.StartAsync(
            new OrleansDatacenterOptions { Store = options, SiloPort = FreePorts.Take(), GatewayPort = FreePorts.Take() }, NullLoggerFactory.Instance);
        var (table, grain) = (datacenter.Services.GetRequiredService<IReminderTable>(), datacenter.Grains.GetGrain<IBackupGrain>("main"));
        await Until.TrueAsync("the reminder is registered", async () => await table.ReadRow(grain.GetGrainId(), BackupGrain.ReminderName) is not null);

        // The silo's timer now reaches no grain, so only the reminder can find the schedule.
        var service = datacenter.Services.GetRequiredService<StoreEngine>().Backups!;
        service.Schedules = null;
        await service.Folder("main").WriteTextAsync("schedule", "3600 1h", CancellationToken.None);

        await Until.TrueAsync("a backup is verified", () => target.Names().Any(name => name.Contains("/verified/", StringComparison.Ordinal)), seconds: 180);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Scheduler_SavesNothing_AfterItsGrainHasDeactivated()
    {
        var backup = new BackupOptions { Targets = new Dictionary<string, IBackupTarget> { ["main"] = new MemoryBackupTarget() } };
        var options = new OrleansStoreOptions { DataDirectory = _folder.Path, BucketCount = 2, Backup = backup };
        await using var datacenter = await OrleansDatacenter.StartAsync(
            new OrleansDatacenterOptions { Store = options, SiloPort = FreePorts.Take(), GatewayPort = FreePorts.Take() }, NullLoggerFactory.Instance);
        var engine = datacenter.Services.GetRequiredService<StoreEngine>();
        await Until.TrueAsync("backups have started", () => engine.Backups is { IsStarted: true });
        List<string> saved = [];
        using var active = Create("active");
        var deactivated = Create("deactivated");

        deactivated.Dispose();
        await deactivated.CheckAsync(TimeSpan.Zero);
        await active.CheckAsync(TimeSpan.Zero);

        Assert.Equal("active", Assert.Single(saved));

        TargetScheduler Create(string name) => new(engine.Backups!, "main", new ScheduleState(false, RunningSince: DateTimeOffset.UnixEpoch), _ =>
        {
            saved.Add(name);
            return Task.CompletedTask;
        });
    }

    [Fact, Trait("Category", "Unit")]
    public async Task Run_WithoutABackup_IsNotLoggedAsASuccess()
    {
        using var log = new MessageLog();
        await using var table = new OperationTable(TimeProvider.System, new SplitMix64(1), TaskScheduler.Default, log, new OperationMetrics("dc1", []));

        var run = table.Start("backup", "main", backup: null, static (_, _) => Task.CompletedTask);
        await table.WaitAsync(run.Id, Timeout.InfiniteTimeSpan, CancellationToken.None);

        Assert.Equal((0, 1), (log.Count("succeeded"), log.Count("was skipped")));
    }

    [PostgresFact, Trait("Category", "Slow")]
    public async Task LastError_SurvivesAKill_OnPostgreSql()
    {
        await using var database = await PostgresServer.StartAsync();
        var arguments = $"--datacenter dc1 --http 127.0.0.1:0 --silo-port {FreePorts.Take()} --gateway-port {FreePorts.Take()} --buckets 2 "
            + $"--storage postgres --postgres {await database.CreateStoreAsync()} --backup-target main=file:backups";
        string? error;
        await using (var first = new SiloRun(_folder.Path, arguments))
        {
            using var store = await ConnectAsync(first);
            await store.Backups.WaitAsync(await store.Backups.CreateAsync());
            await store.Backups.RemoveScheduleAsync("main");

            // A file in the place of a folder makes every further run fail. The schedule object stays, so the target does not count as unmounted.
            var own = Assert.Single(Directory.GetDirectories(Path.Combine(_folder.Path, "backups")));
            Array.ForEach(Directory.GetDirectories(own), folder => Directory.Delete(folder, recursive: true));
            await File.WriteAllTextAsync(Path.Combine(own, "runs"), "");
            await store.Backups.SetScheduleAsync("main", TimeSpan.FromHours(1), "1h");
            var name = arguments.Split(';').Single(part => part.StartsWith("Database=", StringComparison.Ordinal))["Database=".Length..];
            await Until.TrueAsync("the error is saved", async () => await database.ExecuteAsync(
                name, "SELECT bool_or(encode(payloadbinary, 'escape') LIKE '%failed to%') FROM orleansstorage") is true);
            error = (await store.Backups.ListAsync()).Targets[0].Error;
            await first.KillAsync();
            File.Delete(Path.Combine(own, "runs"));
        }

        await using var second = new SiloRun(_folder.Path, arguments);
        using var restarted = await ConnectAsync(second);
        Assert.Contains("runs/", error, StringComparison.Ordinal);
        Assert.Equal(error, (await restarted.Backups.ListAsync()).Targets[0].Error);
    }

    private static async Task<HttpStore> ConnectAsync(SiloRun server) =>
        new(new StoreClientOptions { Endpoints = [.. await server.ReadyAsync(1)], Timeout = TimeSpan.FromMinutes(1) });
}
