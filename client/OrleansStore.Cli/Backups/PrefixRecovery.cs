using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Cli.Files;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;

namespace OrleansStore.Cli.Backups;

/// <summary>Brings the missing records and files of a prefix back into a keyspace that is in use, through a temporary keyspace.</summary>
/// <remarks>It overwrites nothing, and the name of that keyspace follows from the command, so an interrupted run can be repeated.</remarks>
/// <param name="session">The store, with the keyspace to fill.</param>
/// <param name="backup">The id of the backup.</param>
/// <param name="options">The options, which name the keyspace and the prefix.</param>
internal sealed class PrefixRecovery(CliSession session, string backup, RestoreOptions options)
{
    private readonly string _temporary =
        $"restoring-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{backup}/{options.Keyspace}/{options.Prefix}")))[..16]}";

    /// <summary>Returns whether a restore selects a prefix of a keyspace that has data, which the store itself would refuse.</summary>
    public static async Task<bool> IsNeededAsync(CliSession session, RestoreOptions options, CancellationToken cancellationToken) =>
        options is { Prefix.Length: > 0, Keyspace: { } name, NewName: null, Replace: false }
        && (await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken)).Any(each => each.Name == name && !each.IsRestoring)
        && (await session.Connection.MeasureKeyspaceAsync(name, cancellationToken: cancellationToken)).Usage is not { Records: 0, Files: 0 };

    /// <param name="restoreAsync">Runs a restore of the backup in the store.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    public async Task<ExitCode> RunAsync(Func<RestoreOptions, Task<StoreOperation>> restoreAsync, CancellationToken cancellationToken)
    {
        // A copy that an earlier run has left may have object lock, so the restore could not replace it.
        await session.Connection.DestroyKeyspaceAsync(_temporary, false, cancellationToken);
        var done = await restoreAsync(options with { NewName = _temporary });
        done.Notes.ToList().ForEach(session.Notify);
        try
        {
            var exit = await CopyAsync(session.Connection.InKeyspace(_temporary), cancellationToken);
            await session.Connection.DestroyKeyspaceAsync(_temporary, false, cancellationToken);
            return exit;
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException or FailureException)
        {
            session.Notify($"ostore: Repeat the command to continue, or delete the temporary keyspace {_temporary}.");
            throw;
        }
    }

    private async Task<ExitCode> CopyAsync(HttpStore copy, CancellationToken cancellationToken)
    {
        var records = copy.ScanAsync(new ScanOptions { Timeout = session.PageTimeout }, cancellationToken);
        var files = copy.Files.ListAsync("", new() { Timeout = session.PageTimeout }, cancellationToken);
        var (hasRecords, hasFiles) = (await records.AnyAsync(cancellationToken), await files.AnyAsync(cancellationToken));
        var exit = hasRecords ? await CopyRecordsAsync(records, cancellationToken) : ExitCode.Ok;
        if (hasFiles && exit is ExitCode.Ok or ExitCode.Failed)
        {
            var (run, absent) = (new DirectoryRun(session, options.Prefix!, "restored"), new FileCopyOptions { Condition = WriteCondition.NotExists });
            var copier = new KeyspaceCopier(copy.Files, session.Store.Files, session.Host.Time) { KeepsExpiry = true };
            var copied = await run.RunAsync(
                files,
                static entry => entry.File!.Size,
                (entry, end) => run.WriteAsync(entry.File!, () => copier.CopyAsync(entry.Path, entry.Path, absent, end)),
                cancellationToken);
            return exit == ExitCode.Ok ? copied : exit;
        }

        if (!hasRecords && !hasFiles)
        {
            session.Notify($"ostore: The backup {backup} has no record or file with the prefix '{options.Prefix}'.");
            return ExitCode.NotFound;
        }

        return exit;
    }

    private async Task<ExitCode> CopyRecordsAsync(IAsyncEnumerable<StoreItem> records, CancellationToken cancellationToken)
    {
        var pipe = new Pipe();
        var writing = WriteAsync();
        try
        {
            var import = new ImportOptions { Format = ImportFormat.Ndjson, Callers = 16, OnlyIfAbsent = true, AdvancesRevisions = false };
            return await ImportCommand.ImportAsync(session, pipe.Reader.AsStream(), import, expected: null, cancellationToken);
        }
        finally
        {
            await pipe.Reader.CompleteAsync();
            await writing;
        }

        async Task WriteAsync()
        {
            await using var output = pipe.Writer.AsStream();
            await new ExportWriter(ExportFrame.OfOne(store: null, _temporary), asBase64: false).WriteAsync(records.Select(TransferRecord.Of), output);
        }
    }
}
