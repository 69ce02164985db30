using System.CommandLine;
using OrleansStore.Cli.Administration;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Backups;

/// <summary><c>ostore restore</c></summary>
internal sealed class RestoreCommand : CliCommand
{
    private const string ExampleId = "20261227T054600Z-3f9a1c2e-17";

    private readonly Argument<string?> _id = new("id") { Description = "The id of the backup, from `ostore backup list`.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<DateTimeOffset?> _at = TimeOption.Create("--at", "Instead of an id, use the last backup at or before this time.");
    private readonly Option<string?> _target = NewOption.Text("--target", "NAME", "Look only in this target of the server.");
    private readonly Option<string?> _as = NewOption.Text("--as", "NAME", "With --keyspace, restore the keyspace under this name, beside the original.");
    private readonly Option<bool> _replace = NewOption.Flag("--replace", "Delete the data of existing keyspaces with the same names, including default.");
    private readonly DestructionPrompt _prompt = new();
    private readonly Option<bool> _withCredentials = NewOption.Flag(
        "--with-credentials", "Also restore tokens and S3 keys, including those that were revoked after the backup.");

    private readonly Option<bool> _defaultPlacement = NewOption.Flag(
        "--default-placement", "Ignore the datacenters that the backup names for its keyspaces, and let the store choose.");

    private readonly Option<string?> _prefix = NewOption.Text("--prefix", "PREFIX", "With --keyspace, restore only the keys and files that start with this.");
    private readonly Option<bool> _skipDamaged = NewOption.Flag("--skip-damaged", "Restore everything that is intact, and name the rest.");
    private readonly Option<bool> _abort = NewOption.Flag("--abort", "Give up all unfinished restores, and remove what they have loaded.");

    public RestoreCommand(CommandRunner runner)
        : base(
            runner,
            "restore",
            "Restores a backup: all keyspaces, users and roles, or the keyspace that --keyspace names.\n"
                + "The backup is verified before anything changes. If a restore was interrupted, repeat the command to continue it.\n"
                + "With --prefix and without --as, it adds the missing records and files to a keyspace that has data, and overwrites none.\n"
                + "--at refuses a backup that is partial or damaged, or that precedes the time by more than the schedule's interval plus two minutes.",
            $"ostore restore {ExampleId}",
            $"ostore restore {ExampleId} --keyspace orders --as earlier",
            $"ostore restore {ExampleId} --keyspace orders --replace",
            $"ostore restore {ExampleId} --keyspace default --prefix reports/",
            "ostore restore --at 2027-01-05T14:31:00Z --keyspace orders --as before",
            "ostore restore --abort") =>
        this.AddAll(_id, _at, _target, _as, _prefix, _skipDamaged, _replace, _prompt.Yes, _withCredentials, _defaultPlacement, _abort);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var options = new RestoreOptions
        {
            Target = arguments.GetValue(_target),
            Keyspace = arguments.GetValue<string?>("--keyspace"),
            NewName = arguments.GetValue(_as),
            Replace = arguments.GetValue(_replace),
            WithCredentials = arguments.GetValue(_withCredentials),
            DefaultPlacement = arguments.GetValue(_defaultPlacement),
            Prefix = arguments.GetValue(_prefix),
            SkipDamaged = arguments.GetValue(_skipDamaged),
        };
        if (session.Keyspace != options.Keyspace)
        {
            // With --replace, a wrong guess in either direction would delete data.
            throw new UsageException("OSTORE_KEYSPACE is set. Unset it if you mean the whole store, or name the keyspace with --keyspace.");
        }

        var (id, time) = (arguments.GetValue(_id), arguments.GetValue(_at));
        if (arguments.GetValue(_abort))
        {
            var aborting = id is null && time is null && options == new RestoreOptions()
                ? await session.Connection.Backups.AbortRestoresAsync(cancellationToken)
                : throw new UsageException("--abort gives up all unfinished restores, so it takes no id and no other option.");
            return OperationProgress.Write(session, await OperationProgress.FollowAsync(session, aborting, cancellationToken));
        }

        if ((id, time) is not (({ Length: > 0 }, null) or (null, not null)))
        {
            throw new UsageException("Give the id of a backup, from `ostore backup list`, or a time with --at, but not both.");
        }

        if (time is { } at)
        {
            // The user learns the id before anything changes, and can continue an interrupted restore with it.
            var backup = await new StoreSource(session, options.Target).FindAsync(at, options.Keyspace, cancellationToken);
            (id, options) = (backup.Id, options with { Target = backup.Target });
        }

        if (options.Replace && _prompt.IsNeeded(session, arguments))
        {
            var replaced = (options.NewName ?? options.Keyspace) is { } only ? [only]
                : (await session.Connection.Backups.GetAsync(id!, options.Target, cancellationToken)).Keyspaces;
            await DestructionPrompt.AskAsync(session, replaced, $"Replace these data with those of the backup {id}?", cancellationToken);
        }

        if (await PrefixRecovery.IsNeededAsync(session, options, cancellationToken))
        {
            return await new PrefixRecovery(session, id!, options).RunAsync(copy => RestoreAsync(session, id!, copy, cancellationToken), cancellationToken);
        }

        var done = await RestoreAsync(session, id!, options, cancellationToken);
        return OperationProgress.Write(session, done, $"Restored the backup {id} in {(done.Ended!.Value - done.Started).TotalSeconds:0.0} s.");
    }

    private static async Task<StoreOperation> RestoreAsync(CliSession session, string id, RestoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            var started = await session.Connection.Backups.RestoreAsync(id, options, cancellationToken);
            return await OperationProgress.FollowAsync(session, started, cancellationToken);
        }
        catch (StoreException unknown) when (unknown.Code == ErrorCode.OutcomeUnknown)
        {
            throw new FailureException(
                unknown.Code, $"{unknown.Message} If `ostore keyspace list` shows the state restoring, repeat the command to continue the restore.");
        }
    }
}
