using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>Formats the age of the newest restorable backup of each target.</summary>
internal static class BackupStatusText
{
    // The alert OrleansStoreBackupStale has the same threshold.
    private const int StaleIntervals = 5;

    /// <summary>Returns the best report of each target, because a datacenter that cannot read it does not make its backups older.</summary>
    public static List<BackupStatusEntry> Collect(IEnumerable<EndpointStatus> endpoints) =>
    [
        .. endpoints.SelectMany(static endpoint => endpoint.Backups)
            .OrderBy(static target => (!target.Readable, target.Restorable?.AgeSeconds ?? long.MaxValue))
            .DistinctBy(static target => target.Name).OrderBy(static target => target.Name, StringComparer.Ordinal),
    ];

    public static IEnumerable<string> Lines(IEnumerable<EndpointStatus> endpoints)
    {
        var targets = Collect(endpoints);
        var table = new TextTable("backup target", "every", "#age", "newest restorable backup");
        foreach (var (name, isReadable, every, backup, _) in targets)
        {
            table.Add(
                name, every is { } interval ? Durations.Format(interval) : "-", backup is null ? "-" : AgeOf(backup),
                backup?.Id ?? (isReadable ? "none" : "unknown: the target fails or is slow"));
        }

        return targets.Count == 0 ? [] : ["", .. table.Lines(), .. targets.SelectMany(Warnings).Select(TerminalText.Plain)];
    }

    private static string AgeOf(RestorableEntry backup) => AgeText.Of(backup.AgeSeconds);

    private static IEnumerable<string> Warnings(BackupStatusEntry target)
    {
        if (target is { Restorable: { } backup, Every: { } every } && backup.AgeSeconds > StaleIntervals * every.TotalSeconds)
        {
            yield return $"warning: The newest restorable backup in {target.Name} is {AgeOf(backup)} old, but one is due every {Durations.Format(every)}.";
        }

        if (target is { Readable: true, Restorable: null, Every: not null })
        {
            yield return $"warning: {target.Name} has a schedule, but none of its latest backups is complete and intact. See 'ostore backup list'.";
        }

        if (target.PruningWaits is { } reason)
        {
            yield return $"warning: {target.Name} keeps more than its retention. {reason}";
        }

        foreach (var keyspace in target.Restorable?.ShortHistory ?? [])
        {
            yield return $"warning: Backups to {target.Name} copy whole buckets of the keyspace {keyspace}, because its history is too short. "
                + $"Raise it: ostore keyspace set {keyspace} --history-bytes SIZE";
        }
    }
}
