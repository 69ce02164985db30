using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Files;

/// <summary>Runs the change of one file, and reports its result.</summary>
/// <param name="session">The destination of the report.</param>
/// <param name="givenId">The value of <c>--idempotency-key</c>, or null to generate one.</param>
internal sealed class FileChangeReport(CliSession session, string? givenId)
{
    /// <summary>The idempotency key of the change. A generated one ages from its first use.</summary>
    public string Id => field ??= givenId ?? session.CreateIdempotencyKey();

    public static FailureException NotFound(string path) =>
        new(ErrorCode.NotFound, $"There is no file '{TerminalText.Plain(path)}'.", "For a directory, use -r. `ostore file ls` lists the files.");

    /// <summary>Waits for a change. If the wait is cancelled, the outcome is unknown, because the change may still take effect.</summary>
    public async Task<T> RunAsync<T>(Func<ValueTask<T>> change, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await change();
        }
        catch (Exception e) when (e is OperationCanceledException or StoreException { Code: ErrorCode.OutcomeUnknown })
        {
            throw new FailureException(
                ErrorCode.OutcomeUnknown,
                $"{(e is StoreException ? "The store did not respond in time" : "Cancelled")}. The change may or may not take effect.",
                $"To find out, run the same command within 5 minutes, with --idempotency-key {ShellText.Quote(Id)}. It takes effect only once.");
        }
    }

    /// <summary>Reports a file that was written.</summary>
    /// <param name="result">The result.</param>
    /// <param name="status">What happened; null for "created" or "replaced".</param>
    public ExitCode Write(FileWriteResult result, string? status = null)
    {
        var (file, word) = (result.File, status ?? (result.Created ? "created" : "replaced"));
        return session.WriteResult(
            FileOutput.Of(file) with { Status = word, Durability = result.Durability, IdempotencyKey = Id },
            FileJson.Default.FileOutput,
            $"{word} {TerminalText.Plain(file.Path)} at revision {file.Revision.Value}: {file.Size} bytes");
    }
}
