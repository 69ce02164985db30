using System.CommandLine;
using OrleansStore.Archive.Pruning;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Backups;

/// <summary><c>ostore backup</c>: creates, checks and prunes consistent backups.</summary>
internal sealed class BackupCommand : CommandGroup
{
    private const string ExampleId = "20261227T054600Z-3f9a1c2e-17";
    private const int MaxLimit = 10_000;

    private readonly Argument<string> _id = new("id") { Description = "The id of the backup, from `ostore backup list`." };
    private readonly Argument<string?> _exported = new("id") { Description = "The id of the backup, unless --at is given.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<DateTimeOffset?> _at = TimeOption.Create("--at", "Instead of an id, use the last backup at or before this time.");
    private readonly Argument<string?> _target = new("target")
    {
        Description = "The name of a target in the server's --backup-target. It can be left out if there is only one.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Argument<string> _scheduled = new("target") { Description = "The name of a target in the server's --backup-target." };
    private readonly Option<string?> _in = NewOption.Text("--target", "NAME", "Look only in this target of the server.");
    private readonly Option<string?> _from = NewOption.Text("--from", "DIR", "Read the folder of a target on this machine, without a store.");
    private readonly Option<string?> _keyFile = NewOption.Text("--backup-key-file", "FILE", "With --from, the keys of encrypted backups.");
    private readonly DefaultedOption<int> _limit = CountOption.Create("--limit", "The most rows to list of each target.", 100, 1, MaxLimit);
    private readonly Option<bool> _listsAll = NewOption.Flag("--all", "List each backup instead of periods, and by default up to 10,000.");
    private readonly Option<string?> _prefix = NewOption.Text("--prefix", "PREFIX", "Export only the keys that start with this.");
    private readonly Option<bool> _recordsOnly = OmittedFiles.CreateOption();
    private readonly Option<bool> _allowPartial = NewOption.Flag("--allow-partial", "Export what a partial backup has of the keyspace.");
    private readonly Option<bool> _isDryRun = NewOption.Flag("--dry-run", "Only report, and change nothing.");
    private readonly Option<string?> _fillFrom = NewOption.Text("--fill-from", "ID", "Take the buckets that have no survivor from this backup.");
    private readonly Argument<string> _operation = new("operation") { Description = "The id of the operation, from `ostore backup operations`." };
    private readonly Option<string?> _exclude = NewOption.Text("--exclude", "KEYSPACES", "Leave out these keyspaces, separated by commas.");
    private readonly Option<bool> _excludesNone = NewOption.Flag("--exclude-none", "End the exclusions of the target, which otherwise stay.");
    private readonly Option<bool> _allowPlaintext = NewOption.Flag("--allow-plaintext", "Write without a key although the target has encrypted backups.");
    private readonly Option<bool> _newTarget = NewOption.Flag("--new-target", "Accept that the earlier backups have vanished from the target.");
    private readonly Option<bool> _isFull = NewOption.Flag("--full", "Write everything again, and use no object of an earlier backup.");
    private readonly Option<bool> _trustsClock = NewOption.Flag("--trust-clock", "Also count the long gaps between backups towards their age.");
    private readonly Option<bool> _isOff = NewOption.Flag("--off", "Turn the schedule off. The backups stay.");
    private readonly Option<TimeSpan?> _every = DurationOption.CreateOptional(
        "--every", "The time between two backups, from 10s to 30d.", TimeSpan.FromSeconds(10), TimeSpan.FromDays(30));

    private readonly Option<string?> _keep = NewOption.Parsed<string>(
        "--keep",
        "PERIODS",
        "The backups to keep. 24h,14d,8w keeps all of 24 hours, the last of each of 14 days, and the last of each of 8 weeks. "
            + "The hours default to 24, and beside weeks the days to 7.",
        Retention.Syntax,
        static text => Retention.TryParse(text, out var retention) ? retention.ToString() : null);

    public BackupCommand(CommandRunner runner)
        : base(runner, "backup", "Creates, checks and prunes consistent backups.\nThe server writes them to the targets that its --backup-target names.")
    {
        Symbol[] sources = [_in, _from, _keyFile];
        Add(
            "create",
            "Backs up all keyspaces and files at one instant, and prints the id.\nIf some cannot be read, it saves the rest, names them, and exits with 1.",
            [_target, _exclude, _isFull, _allowPlaintext, _newTarget],
            CreateAsync,
            "ostore backup create",
            "ostore backup create --exclude cache,sessions");
        Add("operations", "Lists the running and recent operations of the process that answers.", [], ListOperationsAsync, "ostore backup operations");
        Add("cancel", "Cancels a backup or another operation.", [_operation], CancelAsync, "ostore backup cancel 9c1f0e7a55d2b3c4");
        Add(
            "list",
            "Lists the targets and their backups, newest first.\nExcept in JSON, frequent backups are folded into periods. "
                + "Exits with 6 if a target cannot be read.",
            [_in, _from, _limit, _listsAll],
            ListAsync,
            "ostore backup list",
            "ostore backup list --from /var/backups/ostore");
        Add("show", "Shows a backup and its keyspaces.", [_id, .. sources], ShowAsync, $"ostore backup show {ExampleId}");
        Add(
            "verify",
            "Reads and checks all of a backup.\nExits with 1 if it is damaged or partial.",
            [_id, .. sources],
            VerifyAsync,
            $"ostore backup verify {ExampleId}",
            $"ostore backup verify {ExampleId} --from /var/backups/ostore --backup-key-file backup.key");
        Add(
            "export",
            "Writes the records of one keyspace in a backup to standard output, for `ostore import`.\nIt refuses a keyspace with files, which need a restore.",
            [_exported, _at, _prefix, _recordsOnly, _allowPartial, .. sources],
            ExportAsync,
            $"ostore backup export {ExampleId} --prefix orders/ | ostore import - --if-absent",
            "ostore backup export --at 2027-01-05T14:31:00Z --keyspace orders");
        Add(
            "schedule",
            "Sets how often a target gets a backup, and which backups it keeps.",
            [_scheduled, _every, _keep, _exclude, _excludesNone, _isOff],
            ScheduleAsync,
            "ostore backup schedule main --every 1h --keep 24h,14d,8w",
            "ostore backup schedule main --every 30s --keep 24h,14d,8w",
            "ostore backup schedule main --off");
        Add(
            "prune",
            "Deletes the backups that the schedule or --keep does not keep.\nThe newest backup, the newest verified one, and rescues are always kept.",
            [_target, _keep, _isDryRun, _trustsClock],
            PruneAsync,
            "ostore backup prune --keep 24h,14d,8w --dry-run");
        Add("delete", "Deletes one backup, unless it is the newest.", [_id, _in], DeleteAsync, $"ostore backup delete {ExampleId}");
        Add(
            "rescue",
            "Saves what is left of a store that has lost its majority, as a backup.\nIt first says what may be lost. Send it to a survivor.",
            [_target, _fillFrom, _isDryRun, _allowPlaintext, _newTarget],
            (session, arguments, cancellationToken) => BackupRescue.RunAsync(
                session, arguments.GetValue(_target), arguments.GetValue(_fillFrom), arguments.GetValue(_isDryRun), arguments.GetValue(_allowPlaintext),
                arguments.GetValue(_newTarget), cancellationToken),
            "ostore backup rescue --dry-run",
            $"ostore backup rescue --fill-from {ExampleId}");
    }

    private static async Task<ExitCode> ListOperationsAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var answer = await session.Connection.Backups.RunAsync(BackupCalls.ListOperations(), cancellationToken);
        return session.WriteResult(answer, ContractJson.TypeOf<OperationsAnswer>(), BackupText.List(answer.Operations));
    }

    private async Task<ExitCode> CancelAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var operation = await session.Connection.Backups.CancelAsync(arguments.GetRequiredValue(_operation), cancellationToken);
        return OperationProgress.Write(session, operation, BackupText.List([operation.Answer]));
    }

    private async Task<ExitCode> CreateAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var options = new CreateBackupOptions
        {
            Target = arguments.GetValue(_target),
            Exclude = ExcludedOf(arguments) ?? [],
            AllowPlaintext = arguments.GetValue(_allowPlaintext),
            NewTarget = arguments.GetValue(_newTarget),
            Full = arguments.GetValue(_isFull),
        };
        var started = await session.Connection.Backups.CreateWithOptionsAsync(options, cancellationToken);
        var done = await OperationProgress.FollowAsync(session, started, cancellationToken);
        if (session.IsJson)
        {
            return OperationProgress.Write(session, done);
        }

        session.WriteLines([done.Backup!]);
        session.Flush();
        session.Notify(string.Join(' ', [$"Backed up {done.Records} records in {(done.Ended!.Value - done.Started).TotalSeconds:0.0} s.", .. done.Notes]));
        return ExitCode.Ok;
    }

    private async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var listsAll = arguments.GetValue(_listsAll);
        var limit = listsAll ? arguments.GetValue(_limit) ?? MaxLimit : _limit.Read(arguments);
        var answer = await SourceOf(session, arguments, keyFile: null).ListAsync(limit, isFolded: !listsAll && !session.IsJson, cancellationToken);
        session.WriteResult(answer, ContractJson.TypeOf<BackupsAnswer>(), BackupText.List(answer));
        return answer.Targets.Any(static target => target.Error is not null) ? ExitCode.Unavailable : ExitCode.Ok;
    }

    private async Task<ExitCode> ShowAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var answer = await SourceOf(session, arguments, arguments.GetValue(_keyFile)).ShowAsync(arguments.GetRequiredValue(_id), cancellationToken);
        return session.WriteResult(answer, ContractJson.TypeOf<BackupAnswer>(), BackupText.Show(answer));
    }

    private async Task<ExitCode> VerifyAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var id = arguments.GetRequiredValue(_id);
        var source = SourceOf(session, arguments, arguments.GetValue(_keyFile));
        var records = await source.VerifyAsync(id, cancellationToken);
        if ((await source.ShowAsync(id, cancellationToken)).Backup.Omissions is > 0 and var omissions)
        {
            throw new FailureException(
                ErrorCode.BackupDamaged, $"The {records} records of backup {id} are intact, but it is partial: it lacks {omissions} files or keyspaces.");
        }

        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("backup", id);
                json.WriteNumber("records", records);
            });
        }
        else
        {
            session.WriteLines([$"Backup {id} is intact: {records} records."]);
        }

        return ExitCode.Ok;
    }

    private async Task<ExitCode> ExportAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var source = SourceOf(session, arguments, arguments.GetValue(_keyFile));
        var prefix = RangeOptions.Bound(arguments.GetValue(_prefix), "--prefix", StoreLimits.MaxKeyBytes, isBase64: false);
        var export = new BackupExport(prefix, arguments.GetValue(_recordsOnly), arguments.GetValue(_allowPartial));
        switch (arguments.GetValue(_exported), arguments.GetValue(_at))
        {
            case ({ Length: > 0 } id, null):
                return await export.RunAsync(session, source, id, cancellationToken);
            case (null, { } time) when source is StoreSource store:
                var backup = await store.FindAsync(time, session.Keyspace ?? StoreKeyspace.DefaultName, cancellationToken);
                return await export.RunAsync(session, new StoreSource(session, backup.Target), backup.Id, cancellationToken);
            default:
                throw new UsageException("Give either the id of a backup, from `ostore backup list`, or a time with --at. --from needs an id.");
        }
    }

    private async Task<ExitCode> ScheduleAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (target, backups) = (arguments.GetRequiredValue(_scheduled), session.Connection.Backups);
        var exclusions = !arguments.GetValue(_excludesNone) ? ExcludedOf(arguments)
            : ExcludedOf(arguments) is null ? []
            : throw new UsageException("Give either --exclude or --exclude-none.");
        var schedule = (arguments.GetValue(_isOff), arguments.GetValue(_every), arguments.GetValue(_keep), exclusions) switch
        {
            (true, null, null, null) => null,
            (false, { } every, { } keep, var excluded) => new BackupScheduleBody(every, keep, excluded),
            _ => throw new UsageException("Give both --every and --keep, or only --off. `ostore backup list` shows the schedules."),
        };
        await backups.RunAsync(BackupCalls.Schedule(target, schedule), cancellationToken);
        var entry = (await new StoreSource(session, target).ListAsync(limit: 1, isFolded: false, cancellationToken)).Targets[0];
        return session.WriteResult(entry, ContractJson.TypeOf<BackupTargetEntry>(), BackupText.Describe(entry).Select(Rendering.TerminalText.Plain));
    }

    private async Task<ExitCode> PruneAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var call = BackupCalls.Prune(arguments.GetValue(_target), arguments.GetValue(_keep), arguments.GetValue(_isDryRun), arguments.GetValue(_trustsClock));
        var started = await session.Connection.Backups.RunAsync(call, cancellationToken);
        return OperationProgress.Write(session, await OperationProgress.FollowAsync(session, started, cancellationToken));
    }

    private async Task<ExitCode> DeleteAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var started = await session.Connection.Backups.DeleteAsync(arguments.GetRequiredValue(_id), arguments.GetValue(_in), cancellationToken);
        return OperationProgress.Write(session, await OperationProgress.FollowAsync(session, started, cancellationToken));
    }

    private string[]? ExcludedOf(ParseResult arguments) => arguments.GetValue(_exclude)?.Split(',', StringSplitOptions.TrimEntries);

    private IBackupSource SourceOf(CliSession session, ParseResult arguments, string? keyFile) => (arguments.GetValue(_from), arguments.GetValue(_in)) switch
    {
        ({ } folder, null) => FolderSource.Open(session, folder, keyFile),
        ({ }, { }) => throw new UsageException("--from reads a folder without a store, so it cannot be combined with --target."),
        _ when keyFile is not null => throw new UsageException("--backup-key-file needs --from. A store uses the keys from its own settings."),
        (_, var target) => new StoreSource(session, target),
    };
}
