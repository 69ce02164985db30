using OrleansStore.Cli.Sessions;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Backups;

/// <summary>Reads backups through a store, from one of its targets or from all.</summary>
internal sealed class StoreSource(CliSession session, string? target) : IBackupSource
{
    public async Task<BackupsAnswer> ListAsync(int limit, CancellationToken cancellationToken) =>
        await session.Connection.Backups.RunAsync(BackupCalls.List(target, limit), cancellationToken);

    public async Task<BackupAnswer> ShowAsync(string id, CancellationToken cancellationToken) =>
        await session.Connection.Backups.RunAsync(BackupCalls.Show(id, target), cancellationToken);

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
        await session.Connection.Backups.RunAsync(BackupCalls.Read(id, target, keyspace, prefix.Span, cursor), cancellationToken);
}
