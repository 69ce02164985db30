using System.Data.Common;
using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Hosting;
using OrleansStore.Service;
using OrleansStore.Service.Replicas;
using OrleansStore.Silo.Limits;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Engines;

/// <summary>The Orleans engine.</summary>
internal sealed class OrleansEngine(OrleansDatacenter datacenter, bool hasOwnDisks) : IDatacenterEngine
{
    // PostgreSQL's error code for a table that does not exist.
    private const string UndefinedTable = "42P01";

    public string Name => datacenter.SiloName;

    public bool CanRejoin => hasOwnDisks && datacenter.IsEvicted;

    public IStoreService Store => datacenter.Store;

    public BucketActivity Activity => datacenter.Activity;

    public Task Completion => datacenter.Completion;

    public static async Task<IDatacenterEngine> StartAsync(OrleansSettings settings, CallerLimits callers, ILoggerFactory loggers, TimeProvider time)
    {
        settings.Engine.Store.Time = time;
        settings.Engine.GatewayConnections = callers.Gateways.Bound;
        settings.Engine.BackupStorage = await BackupStorage.ChooseAsync(settings.Engine.Store, loggers);
        BackupStorage.CreateFolders(settings.Engine.Store.Backup, loggers);
        try
        {
            var started = await OrleansDatacenter.StartAsync(settings.Engine, new QuietOrleansLoggers(loggers));
            return new OrleansEngine(started, hasOwnDisks: settings.Engine.Store.Postgres is null);
        }
        catch (DbException reason) when (settings.Engine.Clustering is not null)
        {
            // The store reports errors of its own tables elsewhere; this one comes from Orleans' clustering tables.
            throw new StoreException(
                ErrorCode.StorageFailed,
                reason.SqlState == UndefinedTable
                    ? "The database has no tables for Orleans clustering. Create them with: ostore schema apply --postgres \"…\""
                    : $"Orleans clustering cannot use the database: {reason.Message}",
                reason.IsTransient,
                reason);
        }
    }

    // The parameter is unused because the store options contain the same stop timeout.
    public Task StopAsync(TimeSpan timeout) => datacenter.StopAsync();

    public ValueTask DisposeAsync() => datacenter.DisposeAsync();
}
