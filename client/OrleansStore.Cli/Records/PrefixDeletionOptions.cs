using System.CommandLine;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary>The part of <c>ostore del</c> that removes all records of a prefix.</summary>
internal sealed class PrefixDeletionOptions
{
    private readonly Option<string?> _prefix = new("--prefix", "-p")
    {
        Description = "Remove every record whose key begins with this, percent-encoded. There is no instant at which all are gone.",
        HelpName = "KEY"
    };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "With --prefix: only count." };
    private readonly Option<int?> _expect = CountOption.CreateOptional(
        "--expect", "With --prefix: remove nothing and end with 4 unless there are this many.", 0, int.MaxValue);
    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "With --prefix: do not ask first. Without a terminal nothing is asked." };

    public PrefixDeletionOptions(Command command)
    {
        command.Options.Add(_prefix);
        command.Options.Add(_dryRun);
        command.Options.Add(_expect);
        command.Options.Add(_yes);
    }

    /// <summary>Whether a prefix is given.</summary>
    /// <exception cref="UsageException">No prefix is given, but an option that needs one is.</exception>
    public bool IsGiven(ParseResult arguments)
    {
        var isGiven = arguments.GetValue(_prefix) is not null;
        return isGiven || !(arguments.GetValue(_dryRun) || arguments.GetValue(_yes) || arguments.GetValue(_expect) is not null)
            ? isGiven
            : throw new UsageException("--dry-run, --expect and --yes go with --prefix.");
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
            throw new UsageException("--prefix is empty, which every key begins with. A namespace can be emptied so, with --namespace.");
        }

        var (isDryRun, expected) = (arguments.GetValue(_dryRun), arguments.GetValue(_expect));
        var deletion = new ServerDeletion(session.Store, prefix, session.PageTimeout);
        if (isDryRun || (session.Host.IsInputTerminal && !arguments.GetValue(_yes)))
        {
            var count = await deletion.CountAsync(cancellationToken);
            if (expected is { } wanted && wanted != count)
            {
                return Refuse(session, prefix, count, wanted);
            }

            if (isDryRun)
            {
                Write(session, "counted", prefix, count);
                return ExitCode.Ok;
            }

            if (count > 0 && !await ConfirmAsync(session, prefix, count, cancellationToken))
            {
                throw new FailureException(new Failure(ExitCode.Failed, "cancelled", "Nothing changed."));
            }
        }

        try
        {
            var running = deletion.RunAsync(expected, cancellationToken);
            await new ProgressDisplay(session.Host).ShowAsync("removing records", total: null, () => deletion.Deleted, running);
            if (await running is { IsAsExpected: false } refused)
            {
                return Refuse(session, prefix, refused.Count, expected!.Value);
            }
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            session.Tell($"ostore: It ended after {deletion.Deleted} records; the same command goes on.");
            throw;
        }

        Write(session, "deleted", prefix, deletion.Deleted);
        return ExitCode.Ok;
    }

    private static ExitCode Refuse(CliSession session, byte[] prefix, long count, int expected)
    {
        Write(session, "count-differs", prefix, count);
        session.Tell($"ostore: There are {count} records under {KeyText.Show(prefix)}, not {expected}. Nothing changed.");
        return ExitCode.PreconditionFailed;
    }

    private static async Task<bool> ConfirmAsync(CliSession session, byte[] prefix, long count, CancellationToken cancellationToken)
    {
        await session.Host.Error.WriteAsync(TerminalText.Plain($"Remove {count} records under {KeyText.Show(prefix)}? [y/N] "));
        using var answer = new StreamReader(session.Host.Input, leaveOpen: true);
        return await answer.ReadLineAsync(cancellationToken).AsTask().WaitAsync(cancellationToken) is { } line
            && line.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static void Write(CliSession session, string status, byte[] prefix, long count)
    {
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("status"u8, status);
                json.WriteString("prefix"u8, KeyText.Encode(prefix));
                json.WriteNumber("count"u8, count);
            });
        }
        else if (status != "count-differs")
        {
            session.Output.WriteLine($"{(status == "counted" ? "would delete" : "deleted")} {count} records under {KeyText.Show(prefix)}");
        }
    }
}
