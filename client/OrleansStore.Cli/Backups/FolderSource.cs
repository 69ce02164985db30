using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Reading;
using OrleansStore.Archive.Targets;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Cli.Backups;

/// <summary>Reads the backups in a folder without a store. It writes nothing, so the folder may be read-only.</summary>
internal sealed class FolderSource(CliSession session, TargetCalls target, MasterKeys? keys) : IBackupSource
{
    /// <summary>The name under which the folder is listed. No target of a store can have it.</summary>
    public const string TargetName = "(folder)";

    private static readonly TimeSpan RetryTime = TimeSpan.FromMinutes(1);

    private BackupReader? _reader;

    /// <exception cref="UsageException">The folder does not exist, or the key file has no valid keys.</exception>
    public static FolderSource Open(CliSession session, string folder, string? keyFile)
    {
        var path = folder.StartsWith("file:", StringComparison.Ordinal) ? folder["file:".Length..] : folder;
        if (!Directory.Exists(path))
        {
            throw new UsageException($"The folder {path} does not exist. --from takes the folder of a backup target on this machine.");
        }

        try
        {
            var calls = new TargetCalls(new FolderBackupTarget(path), session.Host.Time, RetryTime);
            return new FolderSource(session, calls, keyFile is null ? null : BackupKeyFile.Read(keyFile));
        }
        catch (FormatException invalid)
        {
            throw new UsageException(invalid.Message);
        }
    }

    public Task<BackupsAnswer> ListAsync(int limit, bool isFolded, CancellationToken cancellationToken) => ExplainAsync(async () =>
    {
        var (backups, hasMore) = await (isFolded
            ? BackupCatalog.ListPeriodsAsync(target, limit, cancellationToken)
            : BackupCatalog.ListAsync(target, limit, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return new BackupsAnswer([new(TargetName, target.Target.Location)], [.. backups.Select(EntryOf)], hasMore);
    });

    public Task<BackupAnswer> ShowAsync(string id, CancellationToken cancellationToken) => ExplainAsync(async () =>
    {
        var reader = await OpenAsync(id, cancellationToken);
        return BackupAnswers.AnswerOf(EntryOf(await BackupCatalog.DescribeAsync(reader, cancellationToken)), reader.Manifest);
    });

    public Task<long> VerifyAsync(string id, CancellationToken cancellationToken) => ExplainAsync(async () =>
    {
        var reader = await OpenAsync(id, cancellationToken);
        var (done, total) = (0L, reader.Manifest.Summary.Records);
        await new ProgressDisplay(session.Host).ShowAsync(
            "verifying", Math.Max(total, 1), () => Volatile.Read(ref done), reader.VerifyAsync(count => Volatile.Write(ref done, count), cancellationToken));
        return total;
    });

    public Task<BackupRecordsAnswer> ReadAsync(string id, string keyspace, ReadOnlyMemory<byte> prefix, int cursor, CancellationToken cancellationToken) =>
        ExplainAsync(async () =>
            BackupAnswers.AnswerOf(await RecordPage.ReadAsync(await OpenAsync(id, cancellationToken), keyspace, prefix, cursor, cancellationToken)));

    private static BackupEntry EntryOf(ListedBackup backup) => BackupAnswers.EntryOf(backup, TargetName, isOwn: false);

    // No store is involved, so the usual hints about its endpoints would mislead.
    private static async Task<T> ExplainAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (StoreException failure)
        {
            throw new FailureException(failure.Code, failure.Message);
        }
    }

    private async Task<BackupReader> OpenAsync(string id, CancellationToken cancellationToken) =>
        _reader ??= await BackupReader.OpenAsync(target, BackupId.Parse(id), keys, cancellationToken);
}
