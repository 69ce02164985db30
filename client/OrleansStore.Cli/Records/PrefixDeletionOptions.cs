using System.CommandLine;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary>The part of <c>ostore del</c> that removes all records of a prefix.</summary>
internal sealed class PrefixDeletionOptions
{
    private readonly Option<string?> _prefix = NewOption.Text(
        "--prefix", "KEY", "Delete all records with this key prefix, percent-encoded. The deletion is not atomic.", "-p");

    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "With --prefix: count the records, and delete nothing.");
    private readonly Option<int?> _expect = CountOption.CreateOptional(
        "--expect", "With --prefix: delete nothing and exit with 4 unless exactly this many records match.", 0, int.MaxValue);

    private readonly Option<bool> _yes = NewOption.Flag("--yes", "With --prefix: do not ask for confirmation. Without a terminal, it never asks.", "-y");

    public PrefixDeletionOptions(Command command) => command.AddAll(_prefix, _dryRun, _expect, _yes);

    /// <summary>Whether a prefix is given.</summary>
    /// <exception cref="UsageException">No prefix is given, but an option that needs one is.</exception>
    public bool IsGiven(ParseResult arguments)
    {
        var isGiven = arguments.GetValue(_prefix) is not null;
        return isGiven || !(arguments.GetValue(_dryRun) || arguments.GetValue(_yes) || arguments.GetValue(_expect) is not null)
            ? isGiven
            : throw new UsageException("--dry-run, --expect and --yes can only be used with --prefix.");
    }

    /// <summary>Removes the records.</summary>
    /// <param name="session">The store.</param>
    /// <param name="arguments">The command line.</param>
    /// <param name="isBase64">Whether the prefix is given in base64.</param>
    /// <param name="cancellationToken">Stops the deletion. Records that are already deleted stay deleted.</param>
    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, bool isBase64, CancellationToken cancellationToken)
    {
        var text = arguments.GetValue(_prefix)!;
        var prefix = isBase64 ? KeyText.DecodeBase64(text) : KeyText.Decode(text);
        if (prefix.Length == 0 && session.Namespace is null)
        {
            throw new UsageException("An empty --prefix matches every key. It is only allowed with --namespace, to empty that namespace.");
        }

        var (isDryRun, expected) = (arguments.GetValue(_dryRun), arguments.GetValue(_expect));
        if (isDryRun || (session.Host.IsInputTerminal && !arguments.GetValue(_yes)))
        {
            var count = await new ServerDeletion(session.Store, prefix, session.PageTimeout).CountAsync(cancellationToken);
            if (expected is { } wanted && wanted != count)
            {
                return Refuse(session, prefix, count, wanted);
            }

            if (isDryRun)
            {
                return Write(session, "counted", prefix, count, $"would delete {count} records under {KeyText.Show(prefix)}");
            }

            if (count > 0 && !await ConfirmAsync(session, $"Remove {count} records under {KeyText.Show(prefix)}?", cancellationToken))
            {
                throw new FailureException(new Failure(ExitCode.Failed, "cancelled", "Nothing changed."));
            }
        }

        return await DeleteAsync(session, prefix, expected, cancellationToken);
    }

    /// <summary>Removes the records without asking, unless their number differs from an expected one, and reports the result.</summary>
    public static async Task<ExitCode> DeleteAsync(CliSession session, byte[] prefix, int? expected, CancellationToken cancellationToken)
    {
        var deletion = new ServerDeletion(session.Store, prefix, session.PageTimeout);
        try
        {
            var running = deletion.RunAsync(expected, cancellationToken);
            await new ProgressDisplay(session.Host).ShowAsync("deleting records", total: null, () => deletion.Deleted, running);
            if (await running is { IsAsExpected: false } refused)
            {
                return Refuse(session, prefix, refused.Count, expected!.Value);
            }
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            session.Notify($"ostore: The deletion stopped after {deletion.Deleted} records. Run the same command again to continue.");
            throw;
        }

        return Write(session, "deleted", prefix, deletion.Deleted, $"deleted {deletion.Deleted} records under {KeyText.Show(prefix)}");
    }

    private static ExitCode Refuse(CliSession session, byte[] prefix, long count, int expected)
    {
        Write(session, "count-differs", prefix, count);
        session.Notify($"ostore: There are {count} records under {KeyText.Show(prefix)}, not {expected}. Nothing changed.");
        return ExitCode.PreconditionFailed;
    }

    /// <summary>Asks the user at the terminal, and returns whether the answer is yes.</summary>
    public static async Task<bool> ConfirmAsync(CliSession session, string question, CancellationToken cancellationToken)
    {
        await session.Host.Error.WriteAsync(TerminalText.Plain($"{question} [y/N] "), cancellationToken);
        using var answer = new StreamReader(session.Host.Input, leaveOpen: true);
        return await answer.ReadLineAsync(cancellationToken).AsTask().WaitAsync(cancellationToken) is { } line
            && line.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static ExitCode Write(CliSession session, string status, byte[] prefix, long count, params IEnumerable<string> lines) =>
        session.WriteResult(new(status, KeyText.Encode(prefix), count), RecordJson.Default.PrefixOutput, lines);
}
