using System.Globalization;
using OrleansStore.Archive.Manifests;
using OrleansStore.Archive.Pruning;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Schedules;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Backups;

/// <summary>Lists, creates, verifies and prunes backups, and sets their schedules.</summary>
internal static class BackupHandler
{
    public const int DefaultLimit = 100;
    public const int MaxLimit = 10_000;

    private const int MaxBodyBytes = 8192;

    public static async Task ListAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("target", "limit", "fold");
        var targets = await exchange.AdministerAsync(
            new ListBackupsRequest(query.NonEmpty(0), Number(query, 1, "limit", 1, MaxLimit) ?? DefaultLimit, isFolded: query.Flag(2, "fold") == true));
        var entries = targets.Select(static target => new BackupTargetEntry(
            target.Name, target.Location, BodyOf(target.Schedule), target.NextDue is { } due ? OperationAnswers.TimeOf(due) : null, target.LastError,
            target.Error, BackupAnswers.EntryOf(target.Restorable, target.ReadAt)));
        var backups = targets.SelectMany(static target => target.Backups.Select(each => BackupAnswers.EntryOf(each, target.Name, each.Store == target.Store)));
        await Reply.LongJsonAsync(
            exchange, new BackupsAnswer([.. entries], [.. backups.OrderByDescending(static each => each.Time)], targets.Any(static target => target.HasMore)));
    }

    public static async Task GetStatusAsync(Exchange exchange)
    {
        exchange.ReadQuery();

        // The errors name locations, which only administrators may see.
        var targets = (await exchange.AdministerAsync(new GetBackupStatusRequest())).Select(static target =>
            new BackupStatusEntry(
                target.Name, target.Error is null, target.Schedule?.Every, BackupAnswers.EntryOf(target.Restorable, target.ReadAt), target.PruningWaits));
        await Reply.JsonAsync(exchange, new BackupStatusAnswer([.. targets]));
    }

    public static async Task FindAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("at", "target", "keyspace");
        if (!WallTime.TryParse(Uri.UnescapeDataString(query[0] ?? string.Empty), out var time))
        {
            throw ProblemException.BadRequest("The parameter at must be a time after 1970, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00.");
        }

        var (target, isOwn, backup) = await exchange.AdministerAsync(new FindBackupRequest(time, query.NonEmpty(1), query.NonEmpty(2)));
        await Reply.JsonAsync(exchange, BackupAnswers.EntryOf(backup, target, isOwn));
    }

    public static async Task GetAsync(Exchange exchange)
    {
        var (target, isOwn, backup, manifest) = await exchange.AdministerAsync(new GetBackupRequest(IdOf(exchange), TargetOf(exchange)));
        await Reply.LongJsonAsync(exchange, BackupAnswers.AnswerOf(BackupAnswers.EntryOf(backup, target, isOwn), manifest));
    }

    public static async Task ReadRecordsAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("target", "keyspace", "prefix", "cursor");
        ProblemException.ThrowIfAny(KeyText.TryReadBytes(query[2], "prefix", StoreLimits.MaxKeyBytes, out var prefix));
        var request = new ReadBackupRequest(
            IdOf(exchange), query.NonEmpty(0), query.NonEmpty(1) ?? Placement.Keyspace.DefaultName, prefix, Number(query, 3, "cursor", 0, int.MaxValue) ?? 0);
        await Reply.LongJsonAsync(exchange, BackupAnswers.AnswerOf(await exchange.AdministerAsync(request)));
    }

    public static async Task CreateAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("target", "exclude", "allow-plaintext", "new-target", "full");
        var spec = new BackupSpec
        {
            Excluded = query.NonEmpty(1) is { } names ? Uri.UnescapeDataString(names).Split(',') : [],
            AllowsPlaintext = query.Flag(2, "allow-plaintext") == true,
            IsNewTarget = query.Flag(3, "new-target") == true,
            IsFull = query.Flag(4, "full") == true,
        };
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(new CreateBackupRequest(query.NonEmpty(0), spec)));
    }

    public static async Task VerifyAsync(Exchange exchange) =>
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(new VerifyBackupRequest(IdOf(exchange), TargetOf(exchange))));

    public static async Task DeleteAsync(Exchange exchange) =>
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(new DeleteBackupRequest(IdOf(exchange), TargetOf(exchange))));

    public static async Task PruneAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("target", "keep", "dry-run", "trust-clock");
        var retention = query[1] is { } keep ? Retention.Parse(Uri.UnescapeDataString(keep)) : null;
        var request = new PruneBackupsRequest(query.NonEmpty(0), retention, query.Flag(2, "dry-run") == true)
        {
            TrustsClock = query.Flag(3, "trust-clock") == true,
        };
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(request));
    }

    public static async Task PutScheduleAsync(Exchange exchange)
    {
        var body = StrictBody.Read<BackupScheduleBody>(await exchange.ReadBodyAsync(MaxBodyBytes));
        var every = StrictBody.CheckRange(body.Every, BackupSchedule.MinEvery, BackupSchedule.MaxEvery, "/every");
        var schedule = new BackupSchedule(TimeSpan.FromSeconds((long)every.TotalSeconds), Retention.Parse(body.Keep)) { Excluded = body.Exclude ?? [] };
        var request = new SetScheduleRequest(SegmentOf(exchange), schedule) { KeepsExclusions = body.Exclude is null };
        await Reply.JsonAsync(exchange, BodyOf(await exchange.AdministerAsync(request))!);
    }

    public static async Task DeleteScheduleAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await exchange.AdministerAsync(new SetScheduleRequest(SegmentOf(exchange), schedule: null));
        await Reply.NoContentAsync(exchange);
    }

    public static int? Number(QueryParameters query, int position, string name, int min, int max) =>
        query.NonEmpty(position) is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? number
        : throw ProblemException.BadRequest($"The parameter {name} must be a whole number from {min} to {max}.");

    private static BackupScheduleBody? BodyOf(BackupSchedule? schedule) =>
        schedule is null ? null : new(schedule.Every, schedule.Keep.ToString(), schedule.Excluded is [] ? null : schedule.Excluded);

    private static string SegmentOf(Exchange exchange) => exchange.Target.Path.ToString().Split('/')[3];

    private static BackupId IdOf(Exchange exchange) => BackupId.Parse(SegmentOf(exchange));

    private static string? TargetOf(Exchange exchange) => exchange.ReadQuery("target").NonEmpty(0);
}
