using OrleansStore.Contract;

namespace OrleansStore.Cli.Backups;

/// <summary>Reads backups, either through a store or straight from a folder.</summary>
internal interface IBackupSource
{
    Task<BackupsAnswer> ListAsync(int limit, bool isFolded, CancellationToken cancellationToken);

    Task<BackupAnswer> ShowAsync(string id, CancellationToken cancellationToken);

    /// <summary>Reads all of a backup, and returns the number of its records.</summary>
    Task<long> VerifyAsync(string id, CancellationToken cancellationToken);

    Task<BackupRecordsAnswer> ReadAsync(string id, string keyspace, ReadOnlyMemory<byte> prefix, int cursor, CancellationToken cancellationToken);
}
