using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Backups;

/// <summary>Reads backups through a store, from one of its targets or from all.</summary>
internal sealed class StoreSource(CliSession session, string? target) : IBackupSource
{
    public async Task<BackupsAnswer> ListAsync(int limit, bool isFolded, CancellationToken cancellationToken) =>
        await session.Connection.Backups.RunAsync(BackupCalls.List(target, limit, isFolded), session.BulkTimeout, cancellationToken);

    /// <summary>Returns the backup for a time, and tells the user which one it is.</summary>
    public async Task<BackupEntry> FindAsync(DateTimeOffset time, string? keyspace, CancellationToken cancellationToken)
    {
        var backup = await session.Connection.Backups.RunAsync(BackupCalls.Find(time, target, keyspace), session.PageTimeout, cancellationToken);
        var earlier = (time.ToUnixTimeMilliseconds() - backup.Time.UnixMilliseconds) / 1000;
        session.Notify($"Using the backup {backup.Id} in {backup.Target}, taken at {backup.Time}"
            + (earlier > 0 ? $", {AgeText.Of(earlier)} before that time." : ".")
            + (backup.Own ? "" : $" It belongs to another store, {backup.Store}."));
        return backup;
    }

    public async Task<BackupAnswer> ShowAsync(string id, CancellationToken cancellationToken) =>
        await session.Connection.Backups.RunAsync(BackupCalls.Show(id, target), session.BulkTimeout, cancellationToken);

    public async Task<long> VerifyAsync(string id, CancellationToken cancellationToken)
    {
        var started = await session.Connection.Backups.VerifyAsync(id, target, cancellationToken);
        var done = await OperationProgress.FollowAsync(session, started, cancellationToken);
        foreach (var note in done.Notes)
        {
            session.Notify($"ostore: {note}");
        }

        return done.Records;
    }

    public async Task<BackupRecordsAnswer> ReadAsync(
        string id, string keyspace, ReadOnlyMemory<byte> prefix, int cursor, CancellationToken cancellationToken) =>
        await session.Connection.Backups.RunAsync(BackupCalls.Read(id, target, keyspace, prefix.Span, cursor), session.BulkTimeout, cancellationToken);
}
