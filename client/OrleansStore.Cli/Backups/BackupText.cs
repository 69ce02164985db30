using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Backups;

/// <summary>Formats backups and targets for people.</summary>
internal static class BackupText
{
    public static IEnumerable<string> List(BackupsAnswer answer)
    {
        if (answer.Targets.Count == 0)
        {
            return ["This datacenter has no backup target. Start it with --backup-target NAME=file:DIR."];
        }

        var hasPeriods = answer.Backups.Any(static backup => backup.Period is not null);
        var table = new TextTable("ID", "TARGET", "#RECORDS", "#SIZE", "#ADDED", "STATE", hasPeriods ? "PERIOD" : "");
        foreach (var backup in answer.Backups)
        {
            var added = ByteText.Of(backup.Period?.WrittenBytes ?? backup.WrittenBytes);
            table.Add(backup.Id, backup.Target, $"{backup.Records}", ByteText.Of(backup.StoredBytes), added, StateOf(backup), PeriodOf(backup));
        }

        return
        [
            .. answer.Targets.SelectMany(Describe).Select(TerminalText.Plain),
            "",
            .. answer.Backups.Count == 0 ? ["There are no backups."] : table.Lines(),
            .. hasPeriods ? ["The row of a period shows its newest backup, and what all of them added. --all lists each one."] : Array.Empty<string>(),
            .. answer.More ? [$"There are older backups. Raise --limit{(hasPeriods ? " or --timeout" : "")} to see them."] : Array.Empty<string>(),
        ];
    }

    public static IEnumerable<string> Show(BackupAnswer answer)
    {
        var backup = answer.Backup;
        var table = new TextTable("KEYSPACE", "#BUCKETS", "#RECORDS", "#DATA");
        foreach (var keyspace in answer.Keyspaces)
        {
            table.Add(keyspace.Name, $"{keyspace.Buckets}", $"{keyspace.Records}", ByteText.Of(keyspace.Bytes));
        }

        string?[] lines =
        [
            $"backup    {backup.Id}",
            $"store     {backup.Store}",
            $"time      {backup.Time}{(backup.Consistent ? "" : ", a rescue whose buckets may show different instants")}",
            $"size      {ByteText.Of(backup.StoredBytes)} in the target, of which it added {ByteText.Of(backup.WrittenBytes)}",
            $"key       {backup.Key ?? "none, it is not encrypted"}",
            backup.Damage is null ? $"verified  {backup.Verified?.ToString() ?? "never"}" : $"damage    {backup.Damage}",
            backup.Omissions > 0 ? $"partial   {backup.Omissions} of the files or keyspaces could not be read" : null,
            backup.Excluded is { } excluded ? $"excluded  {string.Join(", ", excluded)}" : null,
            "",
            .. table.Lines(),
            answer.Notes.Count > 0 ? "" : null,
            .. answer.Notes,
        ];
        return lines.OfType<string>().Select(TerminalText.Plain);
    }

    public static IEnumerable<string> List(IEnumerable<OperationAnswer> operations)
    {
        var table = new TextTable("OPERATION", "KIND", "TARGET", "STARTED", "STATE", "DETAIL");
        foreach (var each in operations)
        {
            var result = each.Kind is "upkeep" or "prune" && each.Notes is [var first, ..] ? first : each.Backup;
            var step = each.Retrying is { } failure ? $"{each.Step ?? "starting"}, trying again: {failure}" : each.Step;
            table.Add(each.Id, each.Kind, each.Target ?? "", $"{each.Started}", each.State, each.Error?.Message ?? step ?? result ?? "");
        }

        return table.Lines().Select(TerminalText.Plain);
    }

    public static IEnumerable<string> Describe(BackupTargetEntry target)
    {
        yield return $"{target.Name}: {target.Location}" + (target.Schedule is { } schedule
            ? $", every {Durations.Format(schedule.Every)}, keep {schedule.Keep}, next due {target.NextDue}"
                + (schedule.Exclude is { } excluded ? $", without {string.Join(' ', excluded)}" : "")
            : target.Error is null && target.Name != FolderSource.TargetName ? ", no schedule" : "");
        if ((target.Error ?? target.LastError) is { } error)
        {
            yield return $"  error: {error}";
        }
    }

    private static string PeriodOf(BackupEntry backup) =>
        backup.Period is { } period ? $"{period.Count} backups, every {Durations.Format(period.Every)}, from {period.From} to {backup.Time}" : "";

    private static string StateOf(BackupEntry backup)
    {
        string?[] words =
        [
            backup.Damage is not null ? "DAMAGED" : backup.Omissions > 0 ? "PARTIAL" : backup.Verified is not null ? "verified" : "complete",
            backup.Excluded is { } excluded ? $"without {string.Join(' ', excluded)}" : null,
            backup.Encrypted ? "encrypted" : null,
            backup.Consistent ? null : "rescue",
            backup.Own || backup.Target == FolderSource.TargetName ? null : "other store",
        ];
        return string.Join(", ", words.OfType<string>());
    }
}
