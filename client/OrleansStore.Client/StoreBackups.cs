using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Client;

/// <summary>Creates, lists, verifies, prunes and restores backups. Get it from <see cref="HttpStore.Backups"/>. Safe for concurrent use.</summary>
/// <remarks>
/// <para>All methods need the right <see cref="StoreRights.Admin"/>, and throw <see cref="StoreException"/> if the store refuses them. A target is a name
/// from the server's settings. Null stands for the only target, or for all targets if a backup is looked up.</para>
/// <para>Methods that return a <see cref="StoreOperation"/> only start the work. Pass the result to <see cref="WaitAsync"/>.</para>
/// </remarks>
public sealed class StoreBackups
{
    private readonly CallEnvironment _environment;

    internal StoreBackups(CallEnvironment environment) => _environment = environment with { Keyspace = null };

    /// <summary>Lists the targets of a datacenter, and the newest backups in each, up to a limit of at most 10,000.</summary>
    public async ValueTask<BackupList> ListAsync(string? target = null, int limit = 100, CancellationToken cancellationToken = default) =>
        new(await RunAsync(BackupCalls.List(target, limit), cancellationToken).ConfigureAwait(false));

    /// <summary>As <see cref="ListAsync"/>, but lists only the newest backup of each <see cref="BackupInfo.Period"/> of frequent ones.</summary>
    /// <remarks>The store reads each backup's summary. If the timeout is too short for all, the list has the newest ones, and says that it has more.</remarks>
    public async ValueTask<BackupList> ListPeriodsAsync(string? target = null, int limit = 100, CancellationToken cancellationToken = default) =>
        new(await RunAsync(BackupCalls.List(target, limit, isFolded: true), cancellationToken).ConfigureAwait(false));

    /// <summary>Returns the newest backup that does not show an instant after a time. Rescues are ignored.</summary>
    /// <param name="time">The time, after 1970. The backup may precede it by the interval of its schedule plus two minutes.</param>
    /// <param name="target">The target.</param>
    /// <param name="keyspace">The keyspace that the backup must have; null for the whole store.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.NotFound"/>: no backup covers the time, or it lacks the keyspace. <see cref="ErrorCode.BackupDamaged"/>: it is partial or
    /// damaged. Both messages name the nearest intact backups. <see cref="ErrorCode.PreconditionFailed"/>: this store has no backups and several others
    /// have some, or one of several targets cannot be read.
    /// </exception>
    public async ValueTask<BackupInfo> FindAsync(
        DateTimeOffset time, string? target = null, string? keyspace = null, CancellationToken cancellationToken = default) =>
        new(await RunAsync(BackupCalls.Find(time, target, keyspace), cancellationToken).ConfigureAwait(false));

    /// <summary>Returns a backup. Fails with <see cref="ErrorCode.NotFound"/> if there is none.</summary>
    public async ValueTask<BackupInfo> GetAsync(string id, string? target = null, CancellationToken cancellationToken = default) =>
        new((await RunAsync(BackupCalls.Show(id, target), cancellationToken).ConfigureAwait(false)).Backup);

    /// <summary>Starts a backup of all keyspaces. <see cref="StoreOperation.Backup"/> of the finished operation is its id.</summary>
    public ValueTask<StoreOperation> CreateAsync(string? target = null, CancellationToken cancellationToken = default) =>
        CreateWithOptionsAsync(new CreateBackupOptions { Target = target }, cancellationToken);

    /// <summary>Starts a backup. If some data cannot be read, the operation saves the rest and fails with <see cref="ErrorCode.BackupDamaged"/>.</summary>
    public ValueTask<StoreOperation> CreateWithOptionsAsync(CreateBackupOptions options, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Create(Arguments.NotNull(options)), cancellationToken);

    /// <summary>Cancels the operation with a <see cref="StoreOperation.Id"/>, which then fails. One that has ended is returned unchanged.</summary>
    public ValueTask<StoreOperation> CancelAsync(string operationId, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Cancel(operationId), cancellationToken);

    /// <summary>Starts to read and check all of a backup. Damage makes the operation fail with <see cref="ErrorCode.BackupDamaged"/>.</summary>
    public ValueTask<StoreOperation> VerifyAsync(string id, string? target = null, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Verify(id, target), cancellationToken);

    /// <summary>Starts to delete a backup. For the newest one, the operation fails with <see cref="ErrorCode.Unsafe"/>.</summary>
    public ValueTask<StoreOperation> DeleteAsync(string id, string? target = null, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Delete(id, target), cancellationToken);

    /// <summary>Starts to delete the backups that a retention does not keep. The notes of the operation name them.</summary>
    /// <param name="target">The target.</param>
    /// <param name="keep">The retention, such as <c>24h,14d,8w</c>; null for that of the schedule.</param>
    /// <param name="isDryRun">Whether to report only what would be deleted.</param>
    /// <param name="cancellationToken">Cancels the call, but not the operation.</param>
    public ValueTask<StoreOperation> PruneAsync(
        string? target = null, string? keep = null, bool isDryRun = false, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Prune(target, keep, isDryRun), cancellationToken);

    /// <summary>Prunes like <see cref="PruneAsync"/>, but also counts long gaps between backups towards their age. Make sure that the clock is right.</summary>
    /// <inheritdoc cref="PruneAsync"/>
    public ValueTask<StoreOperation> PruneTrustingClockAsync(
        string? target = null, string? keep = null, bool isDryRun = false, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Prune(target, keep, isDryRun, trustsClock: true), cancellationToken);

    /// <summary>Starts a restore, or continues the same one if it was interrupted. The notes of the operation say what was restored and left out.</summary>
    /// <param name="id">The id of the backup, which may be that of another store.</param>
    /// <param name="options">The options; null restores all keyspaces, users and roles.</param>
    /// <param name="cancellationToken">Cancels the call, but not the operation.</param>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.PreconditionFailed"/>: a keyspace exists, or the store's clock is behind the backup.
    /// <see cref="ErrorCode.OutcomeUnknown"/>: the response was lost, so the restore may be running.
    /// </exception>
    public ValueTask<StoreOperation> RestoreAsync(string id, RestoreOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Restore(id, options ?? new RestoreOptions()), cancellationToken);

    /// <summary>Starts a restore of the backup that <see cref="FindAsync"/> returns. <see cref="StoreOperation.Backup"/> is its id.</summary>
    /// <param name="time">The time, after 1970.</param>
    /// <param name="options">The options; null restores all keyspaces, users and roles.</param>
    /// <param name="cancellationToken">Cancels the call, but not the operation.</param>
    /// <exception cref="StoreException">As for <see cref="FindAsync"/> and <see cref="RestoreAsync"/>.</exception>
    public ValueTask<StoreOperation> RestoreAtAsync(DateTimeOffset time, RestoreOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Restore(time, options ?? new RestoreOptions()), cancellationToken);

    /// <summary>Starts to give up all unfinished restores. Their keyspaces are deleted, and the default one is emptied and opened.</summary>
    public ValueTask<StoreOperation> AbortRestoresAsync(CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.AbortRestores(), cancellationToken);

    /// <summary>Starts to save the survivors of a store that has lost its majority, as a backup. The notes of the operation say what may be lost.</summary>
    /// <param name="target">The target.</param>
    /// <param name="fillFrom">The id of a backup of this store for the buckets that have no survivor; null to leave them empty.</param>
    /// <param name="isDryRun">Whether to report only, with a note for each bucket.</param>
    /// <param name="cancellationToken">Cancels the call, but not the operation.</param>
    public ValueTask<StoreOperation> RescueAsync(
        string? target = null, string? fillFrom = null, bool isDryRun = false, CancellationToken cancellationToken = default) =>
        RunAsync(BackupCalls.Rescue(target, fillFrom, isDryRun), cancellationToken);

    /// <summary>Sets the schedule of a target.</summary>
    /// <param name="target">The target.</param>
    /// <param name="every">The time between two backups, from 10 seconds to 30 days.</param>
    /// <param name="keep">The retention, such as <c>24h,14d,8w</c>: all backups of 24 hours, daily ones of 14 days, and weekly ones of 8 weeks.</param>
    /// <param name="cancellationToken">Cancels the call. The schedule may still be set.</param>
    public async ValueTask SetScheduleAsync(string target, TimeSpan every, string keep, CancellationToken cancellationToken = default) =>
        await RunAsync(BackupCalls.Schedule(target, new BackupScheduleBody(every, Arguments.NotNull(keep))), cancellationToken).ConfigureAwait(false);

    /// <summary>Turns the schedule of a target off. Its backups stay.</summary>
    public async ValueTask RemoveScheduleAsync(string target, CancellationToken cancellationToken = default) =>
        await RunAsync(BackupCalls.Schedule(target, schedule: null), cancellationToken).ConfigureAwait(false);

    /// <summary>Waits until an operation has succeeded, and returns its final state.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="progress">Receives its state about once a second, and at its end.</param>
    /// <param name="cancellationToken">Stops the waiting, but not the operation.</param>
    /// <exception cref="StoreException">
    /// The error with which the operation failed, or <see cref="ErrorCode.OutcomeUnknown"/> if its process has stopped or cannot be reached.
    /// </exception>
    public async ValueTask<StoreOperation> WaitAsync(
        StoreOperation operation, IProgress<StoreOperation>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(operation);
        while (operation.Ended is null)
        {
            operation = await RunAsync(BackupCalls.Poll(operation.Id), cancellationToken).ConfigureAwait(false);
            progress?.Report(operation);
        }

        return operation.Error is { } error ? throw error : operation;
    }

    internal ValueTask<T> RunAsync<T>(StoreCall<T> call, CancellationToken cancellationToken) => RunAsync(call, timeout: null, cancellationToken);

    internal ValueTask<T> RunAsync<T>(StoreCall<T> call, TimeSpan? timeout, CancellationToken cancellationToken) =>
        _environment.RunAsync(call, timeout, cancellationToken);
}
