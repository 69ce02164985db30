using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file mv</c>, <c>cp</c> and <c>mkdir</c></summary>
internal sealed class FileChanges(FileArguments shared)
{
    private readonly Argument<string> _source = new("source") { Description = "The present path." };
    private readonly Argument<string> _target = new("target") { Description = "The new path, or a directory with a slash at its end. Conditions apply to it." };
    private readonly Option<ulong?> _sourceRevision = NewOption.Number<ulong>("--source-revision", "REVISION", "Only if the source has this revision.");
    private readonly Option<string?> _fromKeyspace = NewOption.Text("--from-keyspace", "NAME", "Read the source from this keyspace, such as a restored one.");

    private delegate ValueTask<FileWriteResult> Transfer(string source, string target, string? id, CancellationToken cancellationToken);

    public Symbol[] MoveSymbols => [_source, _target, shared.Recursive, _sourceRevision, .. shared.ForWrite];

    public Symbol[] CopySymbols => [.. MoveSymbols, _fromKeyspace, shared.TimeToLive, shared.Lease];

    public Task<ExitCode> MoveAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var files = session.Store.Files;
        var options = new FileMoveOptions { Condition = shared.ReadCondition(arguments), SourceRevision = ReadSource(arguments) };
        return TransferAsync(
            session, arguments, "moved", (source, target, id, end) => files.MoveAsync(source, target, options with { IdempotencyKey = id }, end), other: null,
            cancellationToken);
    }

    public Task<ExitCode> CopyAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var files = session.Store.Files;
        var options = new FileCopyOptions
        {
            Condition = shared.ReadCondition(arguments),
            SourceRevision = ReadSource(arguments),
            TimeToLive = arguments.GetValue(shared.TimeToLive),
            Lease = arguments.GetValue(shared.Lease),
        };
        var other = arguments.GetValue(_fromKeyspace) is { } name && name != (session.Keyspace ?? StoreKeyspace.DefaultName)
            ? session.StoreIn(name).Files
            : null;
        return TransferAsync(session, arguments, "copied", CopyOneAsync, other, cancellationToken);

        ValueTask<FileWriteResult> CopyOneAsync(string source, string target, string? id, CancellationToken end) => other is null
            ? files.CopyAsync(source, target, options with { IdempotencyKey = id }, end)
            : new KeyspaceCopier(other, files, session.Host.Time).CopyAsync(source, target, options with { IdempotencyKey = id }, end);
    }

    public async Task<ExitCode> MakeDirectoryAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (path, status) = (FileArguments.AsDirectory(arguments.GetRequiredValue(shared.Path)), "created");
        try
        {
            await session.Store.Files.WriteAsync(path, ReadOnlyMemory<byte>.Empty, new() { Condition = WriteCondition.NotExists }, cancellationToken);
        }
        catch (StoreException e) when (e.Code == ErrorCode.PreconditionFailed)
        {
            status = "exists";
        }

        return session.WriteResult(new FileOutput(path, status, Directory: true), FileJson.Default.FileOutput, $"{status} {TerminalText.Plain(path)}");
    }

    private Revision? ReadSource(ParseResult arguments) => arguments.GetValue(_sourceRevision) is { } number ? new Revision(number) : null;

    private async Task<ExitCode> TransferAsync(
        CliSession session, ParseResult arguments, string status, Transfer transfer, StoreFiles? other, CancellationToken cancellationToken)
    {
        var (source, target) = (arguments.GetRequiredValue(_source), arguments.GetRequiredValue(_target));
        if (!shared.IsRecursive(arguments, _sourceRevision))
        {
            var (report, path) = (new FileChangeReport(session, shared.ReadId(arguments)), FileArguments.TargetOf(target, FileArguments.NameOf(source)));
            return report.Write(await report.RunAsync(() => transfer(source, path, report.Id, cancellationToken), cancellationToken), status);
        }

        var (from, to) = (FileArguments.AsDirectory(source), FileArguments.AsDirectory(target));
        if (other is null && (from.StartsWith(to, StringComparison.Ordinal) || to.StartsWith(from, StringComparison.Ordinal)))
        {
            // A file could land on one that is still waiting for its turn, or be listed again at its new path.
            throw new UsageException($"One of the directories '{from}' and '{to}' contains the other. Go through a directory outside both.");
        }

        var run = new DirectoryRun(session, from, status);
        return await run.RunAsync(
            (other ?? session.Store.Files).ListAsync(from, new() { Timeout = session.PageTimeout }, cancellationToken),
            static entry => entry.File!.Size,
            (entry, end) => run.WriteAsync(entry.File!, () => transfer(entry.Path, to + entry.Path[from.Length..], id: null, end)),
            cancellationToken);
    }
}
