using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Hosting;
using OrleansStore.Service;

namespace OrleansStore.Backup.Requests;

/// <summary>Chooses the backup for a time: the newest one whose cut is not after it.</summary>
/// <remarks>
/// It never substitutes another backup for one that is too old or flawed. It refuses, and names the nearest usable ones, which the caller can restore by id.
/// A store chooses among its own backups. If it has none, it chooses among those of the only other store, as it must after the loss of that store.
/// </remarks>
/// <param name="at">The time.</param>
/// <param name="target">The only target to search; null for all.</param>
/// <param name="keyspace">The keyspace that the backup must have; null for the whole store.</param>
internal sealed class FindBackupRequest(WallTime at, string? target, string? keyspace) : BackupRequest<(string Target, bool IsOwn, ListedBackup Backup)>
{
    // The caller's clock may be slightly ahead.
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(1);

    private readonly DateTimeOffset _time = DateTimeOffset.FromUnixTimeMilliseconds(at.UnixMilliseconds);

    public override string OperationName => "find-backup";

    protected override async Task<(string Target, bool IsOwn, ListedBackup Backup)> RunAsync(
        BackupService service, RequestContext context, CancellationToken cancellationToken)
    {
        if (keyspace is not null && !Placement.Keyspace.IsName(keyspace))
        {
            throw new StoreException(ErrorCode.BadRequest, "The name of the keyspace is not valid.");
        }

        using var timeout = new CancellationTokenSource(context.Timeout > TimeSpan.Zero ? context.Timeout * 0.8 : context.Timeout, service.Time);
        var names = target is null && service.TargetNames.Count > 0 ? service.TargetNames : [service.NameOf(target)];
        List<BackupTimeline> all = [.. (await Task.WhenAll(names.Select(name => ReadAsync(service, name, timeout.Token)))).SelectMany(static each => each)];
        var own = all.FindAll(each => each.Store == service.StoreId);
        var timelines = own.Count > 0 ? own : all;
        if (timelines.DistinctBy(static each => each.Store).Count() > 1)
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed, $"This store has no backups, and several other stores have some. Name a backup by its id.{DescribeStores(all)}");
        }

        var newest = timelines.Where(static each => each.Last is not null).MaxBy(static each => each.Last!.Time);
        if (FindRefusal(newest, service.Time.GetUtcNow()) is not { } refusal)
        {
            return (newest!.Target, own.Count > 0, newest.Last!);
        }

        var nearest = await DescribeNearestAsync(timelines, cancellationToken);
        throw new StoreException(refusal.Code, $"{refusal.Text} {nearest}{DescribeStores(all.Except(timelines))}");
    }

    private static string Show(DateTimeOffset moment) => new WallTime(moment.ToUnixTimeMilliseconds()).ToString();

    private static string Show(ListedBackup backup) => $"{backup.Id} (taken at {Show(backup.Time)})";

    private static string DescribeStores(IEnumerable<BackupTimeline> timelines) => string.Concat(timelines
        .Select(static each => each.Last).OfType<ListedBackup>().OrderByDescending(static backup => backup.Time).DistinctBy(static backup => backup.Store)
        .Take(5).Select(static backup => $" The last backup of the store {backup.Store} before that time is {Show(backup)}."));

    private async Task<List<BackupTimeline>> ReadAsync(BackupService service, string name, CancellationToken timeout)
    {
        try
        {
            var folders = await StoreFolder.ListAllAsync(service.Target(name, RetryTime), service.Keys, timeout).WaitAsync(timeout);
            var timelines = await Task.WhenAll(folders.Select(folder => BackupTimeline.ReadAsync(name, folder, _time, timeout))).WaitAsync(timeout);
            return [.. timelines.OfType<BackupTimeline>()];
        }
        catch (Exception failure) when (target is null && service.TargetNames.Count > 1 && failure is StoreException or OperationCanceledException)
        {
            // The code is not Unavailable, because the remedy is the caller's choice and not another attempt.
            var reason = failure is StoreException ? failure.Message : "It did not answer in time.";
            throw new StoreException(
                ErrorCode.PreconditionFailed, $"The target {name} cannot be read, and may have the nearest backup. Name another one with --target. {reason}");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The backup target {name} did not answer within the timeout of the request.", isTransient: true);
        }
    }

    private (ErrorCode Code, string Text)? FindRefusal(BackupTimeline? timeline, DateTimeOffset now)
    {
        if (_time - now > MaxClockDifference)
        {
            return (ErrorCode.NotFound, $"The time {Show(_time)} is in the future. The clock of this datacenter shows {Show(now)}.");
        }

        if (timeline?.Last is not { } last)
        {
            return (ErrorCode.NotFound, $"No backup was taken at or before {Show(_time)}.");
        }

        if (_time - last.Time > timeline.Coverage)
        {
            return (ErrorCode.NotFound, $"No backup was taken in the {Durations.Format(timeline.Coverage)} before {Show(_time)}, or it has been deleted.");
        }

        return timeline.FindFlaw(last, keyspace) is { } flaw ? (flaw.Code, $"The backup for {Show(_time)} is {Show(last)}, but it {flaw.Text}.") : null;
    }

    private async Task<string> DescribeNearestAsync(List<BackupTimeline> timelines, CancellationToken cancellationToken)
    {
        var before = (await FindAsync(isAfter: false)).MaxBy(static backup => backup.Time);
        var after = (await FindAsync(isAfter: true)).MinBy(static backup => backup.Time);
        return (before, after) switch
        {
            ({ }, { }) => $"The nearest intact backups are {Show(before)} and {Show(after)}. Name one by its id.",
            _ when (before ?? after) is { } only => $"The nearest intact backup is {Show(only)}. Name it by its id.",
            _ => "No suitable backup is near that time. 'ostore backup list' shows the backups.",
        };

        async Task<IEnumerable<ListedBackup>> FindAsync(bool isAfter) =>
            (await Task.WhenAll(timelines.Select(each => each.FindUsableAsync(isAfter, keyspace, cancellationToken)))).OfType<ListedBackup>();
    }
}
