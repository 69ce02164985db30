using System.CommandLine;
using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Cli.Queues;

/// <summary><c>ostore queue</c>: shows and changes jobs and schedules.</summary>
internal sealed class QueueCommands : CommandGroup
{
    private readonly Argument<string> _queue = new("queue") { Description = "The name of the queue." };
    private readonly Argument<string?> _prefix = new("prefix") { Description = "The start of the names. Default: all.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<string?> _key = new("key") { Description = "The key of a job, from `ostore queue jobs`.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<string> _schedule = new("schedule") { Description = "The id of the schedule." };
    private readonly Argument<string> _value = new("value") { Description = "The value as JSON, or - to read it from standard input." };
    private readonly Option<JobState?> _state = ChoiceOf<JobState>.OptionalOption("--state", "The jobs in this state. Waiting jobs are due or delayed.");
    private readonly DefaultedOption<int> _limit = CountOption.Create("--limit", "Stop after this many jobs.", 100, 1, int.MaxValue);
    private readonly Option<string?> _id = NewOption.Text("--id", "ID", "The job with this id that waits for its first attempt.");
    private readonly Option<string?> _newId = NewOption.Text("--id", "ID", "Add nothing if a job with this id waits for its first attempt.");
    private readonly Option<bool> _all = NewOption.Flag("--all", "All dead jobs.");
    private readonly Option<bool> _yes = NewOption.Flag("--yes", "Do not ask for confirmation. Without a terminal, it never asks.", "-y");
    private readonly Option<TimeSpan?> _delay = DurationOption.CreateOptional("--delay", "How long from now it is due.", TimeSpan.Zero, TimeSpan.MaxValue);
    private readonly Option<DateTimeOffset?> _at = TimeOption.Create("--at", "When it is due.");
    private readonly Option<string?> _cron = NewOption.Text("--cron", "EXPRESSION", "Five fields, or six if the first is the second.");
    private readonly Option<string?> _zone = NewOption.Text("--zone", "NAME", "The IANA time zone of --cron. Default: UTC.");
    private readonly Option<TimeSpan?> _every = DurationOption.CreateOptional("--every", "The interval, from 1s to 366d.", TimeSpan.Zero, TimeSpan.MaxValue);

    public QueueCommands(CommandRunner runner)
        : base(runner, "queue", "Shows and changes the jobs and schedules of queues.")
    {
        Add(
            "list",
            "Lists queues with their counts, and the age of the oldest due job.",
            [_prefix],
            (session, arguments, token) => QueueLists.WriteQueuesAsync(session, arguments.GetValue(_prefix) ?? "", token),
            "ostore queue list");
        Add(
            "jobs",
            "Lists jobs with their errors.\nThe time is when a job is due, when its claim ends, or when it died. JSON output has the whole value and error.",
            [_queue, _state, _limit],
            (session, arguments, token) => QueueLists.WriteJobsAsync(session, NameOf(arguments), arguments.GetValue(_state), _limit.Read(arguments), token),
            "ostore queue jobs mails --state dead");
        Add(
            "add",
            "Adds a job to a queue.",
            [_queue, _value, _delay, _at, _newId],
            AddAsync,
            "ostore queue add mails 17 --delay 1h",
            "ostore queue add mails - --id welcome-ada < welcome.json");
        Add("retry", "Makes dead jobs due again.", [_queue, _key, _all], RetryAsync, "ostore queue retry mails --all");
        Add(
            "cancel",
            "Deletes one job, or all jobs in a state.\nA running job cannot be completed afterwards. With --state, it asks first.",
            [_queue, _key, _id, _state, _yes],
            CancelAsync,
            "ostore queue cancel mails --id welcome-ada",
            "ostore queue cancel mails --state dead");
        Add(
            "reschedule",
            "Changes when jobs are due.",
            [_queue, _key, _id, _state, _delay, _at],
            RescheduleAsync,
            "ostore queue reschedule mails --id welcome-ada --at 2030-01-31T12:00:00Z",
            "ostore queue reschedule mails --state delayed --delay 0s");
        Add(
            "purge",
            "Deletes all jobs and schedules of a queue.\nIt asks first. Stop the workers before, because a job that moves meanwhile may stay.",
            [_queue, _yes],
            PurgeAsync,
            "ostore queue purge mails");
        Add(
            "schedules",
            "Lists the schedules of a queue with their next times.",
            [_queue],
            (session, arguments, token) => QueueLists.WriteSchedulesAsync(session, NameOf(arguments), token),
            "ostore queue schedules mails");
        Add(
            "schedule",
            "Creates or replaces a schedule.\nIt adds jobs only while a worker claims from the queue.",
            [_queue, _schedule, _value, _cron, _zone, _every],
            ScheduleAsync,
            "ostore queue schedule mails digest {} --cron '0 7 * * *' --zone Europe/Paris",
            "ostore queue schedule mails bounces {} --every 10m");
        Add("unschedule", "Deletes a schedule, and keeps its jobs.", [_queue, _schedule], UnscheduleAsync, "ostore queue unschedule mails digest");
    }

    private static async Task<JsonElement> ReadValueAsync(CliSession session, string text, CancellationToken cancellationToken)
    {
        var json = text == InputFile.Standard
            ? await InputFile.ReadAsync(session, text, QueueLimits.MaxValueBytes, "value", cancellationToken)
            : Encoding.UTF8.GetBytes(text);
        try
        {
            using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = QueueJson.MaxBodyDepth - 1 });
            return document.RootElement.Clone();
        }
        catch (JsonException e)
        {
            throw new UsageException($"The value is not JSON. A text needs double quotes, as in '\"hello\"'. {e.Message}", e);
        }
    }

    private static void RequireOne(ParseResult arguments, params Symbol[] choices)
    {
        if (choices.Count(choice => choice is Option option ? arguments.Has(option) : arguments.GetResult(choice)?.Tokens.Count > 0) != 1)
        {
            throw new UsageException($"Give exactly one of: {string.Join(", ", choices.Select(static choice => choice.Name))}.");
        }
    }

    // An empty name would address the list of queues.
    private string NameOf(ParseResult arguments) => new QueueKeys(arguments.GetRequiredValue(_queue)).Name;

    private string ScheduleOf(ParseResult arguments) =>
        arguments.GetRequiredValue(_schedule) is { Length: > 0 } id ? id : throw new UsageException("The id of a schedule cannot be empty.");

    private WallTime? TimeOf(ParseResult arguments) => arguments.GetValue(_at) is { } at ? QueueKeys.ToWall(at) : null;

    private StoreKey? KeyOf(ParseResult arguments) => arguments.GetValue(_key) is { } key ? KeyText.Parse(key) : default(StoreKey?);

    private SelectionBody SelectionOf(ParseResult arguments)
    {
        RequireOne(arguments, _key, _id, _state);
        return new(KeyOf(arguments), arguments.GetValue(_id), arguments.GetValue(_state) is { } state ? ChoiceOf<JobState>.WordOf(state) : null);
    }

    private async Task<ExitCode> AddAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var value = await ReadValueAsync(session, arguments.GetRequiredValue(_value), cancellationToken);
        var body = new EnqueueBody(value, arguments.GetValue(_delay), TimeOf(arguments), arguments.GetValue(_newId));
        var answer = await session.Store.CallQueueAsync<EnqueueAnswer>(new(QueueAction.Enqueue, NameOf(arguments), body), cancellationToken);
        return QueueOutput.Write(session, answer, answer.Added ? $"added the job {answer.Token}" : $"the job {answer.Token} has this id and is still waiting");
    }

    private Task<ExitCode> RetryAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        RequireOne(arguments, _key, _all);
        var selection = new SelectionBody(KeyOf(arguments), State: arguments.GetValue(_all) ? ChoiceOf<JobState>.WordOf(JobState.Dead) : null);
        return ChangeAsync(session, new(QueueAction.Retry, NameOf(arguments), selection), "retried", cancellationToken);
    }

    private async Task<ExitCode> CancelAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, selection) = (NameOf(arguments), SelectionOf(arguments));
        if (selection.State is { } state)
        {
            await ConfirmAsync(session, arguments, $"Delete the {state} jobs", cancellationToken);
        }

        return await ChangeAsync(session, new(QueueAction.Cancel, name, selection), "cancelled", cancellationToken);
    }

    private Task<ExitCode> RescheduleAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        RequireOne(arguments, _delay, _at);
        var selection = SelectionOf(arguments) with { Delay = arguments.GetValue(_delay), At = TimeOf(arguments) };
        return ChangeAsync(session, new(QueueAction.Reschedule, NameOf(arguments), selection), "rescheduled", cancellationToken);
    }

    private static async Task<ExitCode> ChangeAsync(CliSession session, QueueCall call, string verb, CancellationToken cancellationToken)
    {
        var (selection, count) = ((SelectionBody)call.Body, 0);
        try
        {
            do
            {
                var page = await session.Store.CallQueueAsync<SelectionAnswer>(call with { Body = selection }, cancellationToken);
                (selection, count) = (selection with { Through = page.Through }, count + page.Count);
            }
            while (selection.Through is not null);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException && count > 0)
        {
            session.Notify($"ostore: The command stopped after it had {verb} {count} jobs. Run it again to continue.");
            throw;
        }

        return QueueOutput.Write(session, new SelectionAnswer(count), $"{verb} {count} jobs");
    }

    private async Task<ExitCode> PurgeAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        await ConfirmAsync(session, arguments, "Delete all jobs and schedules", cancellationToken);
        return await PrefixDeletionOptions.DeleteAsync(session, new QueueKeys(NameOf(arguments)).All, expected: null, cancellationToken);
    }

    private async Task ConfirmAsync(CliSession session, ParseResult arguments, string action, CancellationToken cancellationToken)
    {
        if (!session.Host.IsInputTerminal || arguments.GetValue(_yes))
        {
            return;
        }

        var queue = await QueueLists.CountAsync(session, NameOf(arguments), cancellationToken);
        var counts = $"{queue.Due} due, {queue.Delayed} delayed, {queue.Running} running and {queue.Dead} dead jobs";
        if (!await PrefixDeletionOptions.ConfirmAsync(session, $"The queue {queue.Name} has {counts}. {action}? This cannot be undone.", cancellationToken))
        {
            throw new FailureException(new Failure(ExitCode.Failed, "cancelled", "Nothing changed."));
        }
    }

    private async Task<ExitCode> ScheduleAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        RequireOne(arguments, _cron, _every);
        var value = await ReadValueAsync(session, arguments.GetRequiredValue(_value), cancellationToken);
        var body = new ScheduleBody(value, arguments.GetValue(_cron), arguments.GetValue(_zone), arguments.GetValue(_every));
        var call = new QueueCall(QueueAction.PutSchedule, NameOf(arguments), body, ScheduleOf(arguments));
        var schedule = await session.Store.CallQueueAsync<ScheduleEntry>(call, cancellationToken);
        return QueueOutput.Write(session, schedule, $"the next job of the schedule {schedule.Id} is due at {schedule.Next}");
    }

    private async Task<ExitCode> UnscheduleAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var call = new QueueCall(QueueAction.DeleteSchedule, NameOf(arguments), new QueueQuery(), ScheduleOf(arguments));
        var answer = await session.Store.CallQueueAsync<SelectionAnswer>(call, cancellationToken);
        return QueueOutput.Write(session, answer, $"deleted the schedule {call.Schedule}");
    }
}
