using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Storage;
using OrleansStore.Storage.Databases;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Postgres;

namespace OrleansStore.Datacenters.DataDirectories;

/// <summary>
/// A PostgreSQL database that is either shared by the silos of the datacenter, or claimed exclusively by this process in the way a folder is locked.
/// </summary>
internal sealed partial class PostgresDataDirectory : IDataDirectory
{
    // How long the buckets and links of a dead silo stay without an owner. It is also the longest database outage before buckets stop responding.
    private static readonly TimeSpan SharedClaimDuration = TimeSpan.FromSeconds(2);

    private readonly DatabaseHome _home;
    private readonly bool _isExclusive;
    private readonly ILogger _logger;
    private readonly OutageRetry _retry;
    private DatabaseReplicaStorage? _storage;
    private LinkHolding? _links;

    private PostgresDataDirectory(DatabaseHome home, bool isShared, DatacenterEnvironment environment)
    {
        (_home, _isExclusive, _logger) = (home, !isShared, environment.Logger);
        _retry = new OutageRetry(home.Name, environment.Time, environment.Logger);

        // Silos that share a database retry in SharedUplink, which also lets another silo take over the links.
        Formation = new DatabaseFormationStorage(home, isShared ? null : _retry);
    }

    public IFormationStorage Formation { get; }

    public StorageEncryption? Encryption => _storage?.Encryption;

    public PostgresPool BlockPool => ((PostgresDatabase)_home.Environment.Database).Connections.Blocks;

    /// <summary>Connects and acquires the claim. An exclusive claim first waits for the claim of a killed process to expire.</summary>
    /// <param name="options">The options of the datacenter.</param>
    /// <param name="connectionString">The connection string of the database.</param>
    /// <param name="isShared">Whether other silos of the datacenter use it, too.</param>
    /// <param name="environment">The clocks, scheduler, randomness and logger.</param>
    public static async ValueTask<PostgresDataDirectory> OpenAsync(
        DatacenterOptions options, string connectionString, bool isShared, DatacenterEnvironment environment)
    {
        var database = new PostgresOptions
        {
            ConnectionString = PostgresConnectionText.For(connectionString, options.Datacenter),
            Database = new DatabaseOptions
            {
                Owner = string.Create(CultureInfo.InvariantCulture, $"{options.Datacenter}, process {Environment.ProcessId} on {Environment.MachineName}"),
                IsExclusive = !isShared,
                ClaimDuration = isShared ? SharedClaimDuration : new DatabaseOptions { Owner = options.Datacenter }.ClaimDuration,
                MaxBatchBytes = options.Storage.MaxBatchBytes,
            },
        };
        return new PostgresDataDirectory(
            await PostgresHome.OpenAsync(database, environment.TurnScheduler, environment.Time, environment.Random, environment.Logger, CancellationToken.None),
            isShared,
            environment);
    }

    /// <summary>Tries to make this silo the one that holds the links and may bootstrap the store.</summary>
    /// <returns>Null if another silo holds the links.</returns>
    public async ValueTask<LinkHolding?> TryHoldLinksAsync(CancellationToken cancellationToken) => _links = await _home.TryHoldLinksAsync(cancellationToken);

    public ValueTask<bool> IsEncryptedAsync() => _home.IsEncryptedAsync();

    public ValueTask UnlockAsync(MasterKeys? keys) => _home.UnlockAsync(keys);

    public void OnStarted(CancellationToken stopping) => _retry.Enable(stopping);

    public async ValueTask<IReplicaStorage> OpenStorageAsync(ILogCompletions completions) =>
        _storage = await _retry.RunAsync(() => DatabaseReplicaStorage.OpenAsync(_home, completions));

    public Task ScrubAsync(Predicate<BucketId> isOwn, ScrubPace pace, CancellationToken cancellationToken) =>
        _storage!.Scrub.RunAsync(isOwn, pace, cancellationToken);

    /// <summary>Records a clean stop: a copy of the database that has this note holds everything that was acknowledged in this start.</summary>
    /// <remarks>
    /// In a shared database the silo that held the links writes the note, although other silos may still run. They cannot acknowledge anything until
    /// one of them holds the links, and that silo first begins a new start, which removes the note.
    /// </remarks>
    private async ValueTask CloseAsync(DatabaseReplicaStorage storage)
    {
        var heldLinks = _isExclusive || _links is { IsOver: false };
        if (!heldLinks || storage.Failure is not { Code: ErrorCode.Closed })
        {
            return;
        }

        if (storage.Outage is { } outage)
        {
            LogNotNoted(_logger, _home.Name, outage);
            return;
        }

        try
        {
            // A database that is in doubt must not get the note: the next start would take it as proof that nothing is missing.
            var formation = new DatabaseFormationStorage(_home, retry: null);
            if (await formation.FindSuspicionAsync() is null && await formation.ReadHistoryAsync() is { IsOutdated: false } history)
            {
                await formation.WriteHistoryAsync(history.ToClosed());
            }
        }
        catch (StoreException reason)
        {
            // Without the note, a datacenter whose database is moved later copies its data from the others again.
            LogNotNoted(_logger, _home.Name, reason.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_storage is { } storage)
        {
            await storage.DisposeAsync();
            await CloseAsync(storage);
        }

        await _home.DisposeAsync();
    }

    [LoggerMessage(10, LogLevel.Information, "{Database} was not closed cleanly, which matters only if it is a copy: {Reason}")]
    private static partial void LogNotNoted(ILogger logger, string database, string reason);
}
