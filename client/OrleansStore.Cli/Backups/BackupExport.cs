using System.Text.Json;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;

namespace OrleansStore.Cli.Backups;

/// <summary>Writes the records of one keyspace in a backup to standard output, in the format that <c>ostore import</c> reads.</summary>
internal static class BackupExport
{
    public static async Task<ExitCode> RunAsync(CliSession session, IBackupSource source, string id, byte[] prefix, CancellationToken cancellationToken)
    {
        var keyspace = session.Keyspace ?? StoreKeyspace.DefaultName;
        var others = (await source.ShowAsync(id, cancellationToken)).Backup.Keyspaces.Where(name => name != keyspace).ToList();
        var count = 0L;
        using var lines = new MemoryStream();
        using var json = new Utf8JsonWriter(lines);
        for (int? cursor = 0; cursor is { } position;)
        {
            (var records, cursor) = await source.ReadAsync(id, keyspace, prefix, position, cancellationToken);
            foreach (var record in records)
            {
                var contentType = record.ContentType.Length == 0 ? StoreItem.DefaultContentType : record.ContentType;
                var item = new StoreItem(record.Key, record.Revision, record.Value, record.Value.Length, contentType)
                {
                    ExpiresAt = record.Expires is { } end ? DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMilliseconds) : null,
                    Flags = record.Flags,
                };
                TransferRecord.Write(json, item, keyspace: null, asBase64: false);
                json.Flush();
                json.Reset();
                lines.WriteByte((byte)'\n');
            }

            await session.Host.Output.WriteAsync(lines.GetBuffer().AsMemory(0, (int)lines.Length), cancellationToken);
            lines.SetLength(0);
            count += records.Count;
        }

        session.Notify($"exported {count} records from the keyspace {keyspace} of backup {id}");
        if (session.Keyspace is null && others.Count > 0)
        {
            session.Notify($"ostore: The backup also has the keyspaces {string.Join(", ", others)}. Export each with --keyspace.");
        }

        return ExitCode.Ok;
    }
}
