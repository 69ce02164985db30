using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;

namespace OrleansStore.Cli.Backups;

/// <summary>Writes the records of one keyspace in a backup to standard output, in the format that <c>ostore import</c> reads.</summary>
/// <param name="Prefix">The prefix of the keys.</param>
/// <param name="IsRecordsOnly">Whether files with the prefix are left out. Otherwise they make the export fail.</param>
/// <param name="AllowsPartial">Whether the backup may lack a part of the keyspace.</param>
internal sealed record BackupExport(byte[] Prefix, bool IsRecordsOnly, bool AllowsPartial)
{
    public async Task<ExitCode> RunAsync(CliSession session, IBackupSource source, string id, CancellationToken cancellationToken)
    {
        var keyspace = session.Keyspace ?? StoreKeyspace.DefaultName;
        var backup = (await source.ShowAsync(id, cancellationToken)).Backup;
        if (backup.Omissions > 0 && backup.PartialKeyspaces?.Contains(keyspace) != false && !AllowsPartial)
        {
            throw new FailureException(
                ErrorCode.BackupDamaged,
                $"Nothing was exported, because backup {id} is partial. `ostore backup show {id}` names what it lacks.",
                "To export what it has, add --allow-partial.");
        }

        var page = await source.ReadAsync(id, keyspace, Prefix, cursor: 0, cancellationToken);
        OmittedFiles.RequireConsent(page.HasFiles == true ? [keyspace] : [], IsRecordsOnly);
        var writer = new ExportWriter(ExportFrame.OfOne(backup.Store, keyspace), asBase64: false);
        await writer.WriteAsync(ReadAsync(), session.Host.Output);
        session.Notify($"exported {writer.Records} records from the keyspace {keyspace} of {(backup.Consistent ? "backup" : "the rescue")} {id}");
        if (session.Keyspace is null && backup.Keyspaces.Where(name => name != keyspace).ToList() is [_, ..] others)
        {
            session.Notify($"ostore: The backup also has the keyspaces {string.Join(", ", others)}. Export each with --keyspace.");
        }

        return ExitCode.Ok;

        async IAsyncEnumerable<TransferRecord> ReadAsync()
        {
            for (var next = page; next is not null;)
            {
                foreach (var entry in next.Records)
                {
                    yield return TransferRecord.Of(entry);
                }

                next = next.Next is { } cursor ? await source.ReadAsync(id, keyspace, Prefix, cursor, cancellationToken) : null;
            }
        }
    }
}
