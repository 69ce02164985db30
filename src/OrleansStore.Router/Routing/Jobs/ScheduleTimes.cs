using System.Buffers;
using Cronos;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Computes the times of schedules.</summary>
/// <remarks>A time of day that the clocks skip fires when they jump, and one that they repeat fires the first time.</remarks>
internal static class ScheduleTimes
{
    private const int MaxCronLength = 256;
    private const int MaxZoneLength = 64;

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(366);
    private static readonly SearchValues<char> ZoneCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+-_/");

    /// <summary>Returns the first time of a schedule that lies after <paramref name="now"/>. An interval keeps the phase of the entry's time.</summary>
    /// <exception cref="MalformedJsonException">The schedule is invalid, or this machine lacks its time zone.</exception>
    public static WallTime After(ScheduleEntry schedule, WallTime now)
    {
        if (schedule is { Every: { } every, Cron: null, Zone: null })
        {
            var interval = StrictBody.CheckRange(every, MinInterval, MaxInterval, "/every").Ticks;
            return schedule.Next + TimeSpan.FromTicks((((now - schedule.Next).Ticks / interval) + 1) * interval);
        }

        return schedule is not { Cron: { } cron, Every: null }
            ? throw new MalformedJsonException("Give either 'every', or 'cron' with an optional 'zone'.")
            : Parse(cron).GetNextOccurrence(QueueKeys.ToDate(now), FindZone(schedule.Zone)) is { } next ? QueueKeys.ToWall(next)
            : throw new MalformedJsonException("The cron expression names no time in the future.", "/cron");
    }

    private static CronExpression Parse(string cron)
    {
        var fields = cron.Length <= MaxCronLength
            ? cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            : throw new MalformedJsonException($"A cron expression has at most {MaxCronLength} characters.", "/cron");
        if (fields is not ([['@', ..]] or { Length: 5 or 6 }))
        {
            throw new MalformedJsonException("A cron expression has five fields, such as '0 7 * * *', or six if the first is the second.", "/cron");
        }

        if (fields is [.., not ("*" or "?"), _, not ("*" or "?")])
        {
            throw new MalformedJsonException(
                "The cron expression restricts both the day of the month and that of the week, which some programs read as 'or' and others as 'and'. "
                + "Use two schedules, or a form such as 'MON#1' for the first Monday.",
                "/cron");
        }

        try
        {
            return CronExpression.Parse(string.Join(' ', fields), fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (Exception error) when (error is FormatException or MissingSeedException)
        {
            throw new MalformedJsonException(error is CronFormatException ? error.Message : "The cron expression is invalid.", "/cron");
        }
    }

    private static TimeZoneInfo FindZone(string? name) => name is null or "UTC" ? TimeZoneInfo.Utc
        : name is { Length: <= MaxZoneLength } and [not '/', ..] && !name.AsSpan().ContainsAnyExcept(ZoneCharacters) && name != "localtime"
            && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) && zone.Id == name ? zone
        : throw new MalformedJsonException("The server knows no such time zone. Give an IANA name such as Europe/Paris, with its capitals.", "/zone");
}
