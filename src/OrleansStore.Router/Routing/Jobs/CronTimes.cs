using Cronos;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The instants at which the clocks of a zone show the times of a cron expression.</summary>
/// <remarks>
/// A time of day that the clocks skip fires when they jump. One that they repeat fires the first time, unless the expression keeps a pace. Only the offsets
/// of the zone count, because Cronos would take the later instant in zones such as Dublin, whose files call the winter time the daylight saving time.
/// </remarks>
/// <param name="cron">The expression.</param>
/// <param name="keepsPace">Whether it has a range or a step of times of day.</param>
/// <param name="zone">The zone.</param>
internal sealed class CronTimes(CronExpression cron, bool keepsPace, TimeZoneInfo zone)
{
    // Cronos finds no later time.
    private const int LastYear = 2499;

    // No zone changes its offset twice within this time, or by more.
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Returns the first time after an instant, with the local time that it stands for; null if there is none.</summary>
    /// <remarks>Local times have the kind UTC, so that the runtime applies no zone to them.</remarks>
    public (DateTime Instant, DateTime Local)? After(DateTime after)
    {
        if (after.Year > LastYear)
        {
            return null;
        }

        var offset = zone.GetUtcOffset(after);
        var next = FindNext(after, offset);
        if (keepsPace && zone.GetUtcOffset(after + Day) is var later && later < offset && FindChange(after, after + Day) is var change
            && cron.GetNextOccurrence(change + later, inclusive: true) is { } repeated && repeated < change + offset && !(next?.Instant < repeated - later))
        {
            return (repeated - later, repeated);
        }

        return next;
    }

    /// <summary>Returns the instant of a local time. That is <paramref name="known"/> if the present rules of the zone still agree with it.</summary>
    public DateTime InstantOf(DateTime local, DateTime known) => known + zone.GetUtcOffset(known) == local ? known : FindFirstInstant(local);

    private (DateTime Instant, DateTime Local)? FindNext(DateTime after, TimeSpan offset)
    {
        for (var next = cron.GetNextOccurrence(after + offset); next is { } local; next = cron.GetNextOccurrence(local))
        {
            if (FindFirstInstant(local) is var first && first > after)
            {
                return (first, local);
            }

            if (keepsPace)
            {
                // The clocks have gone back, and will show this time again.
                return (local - offset, local);
            }
        }

        return null;
    }

    private DateTime FindFirstInstant(DateTime local)
    {
        var earlier = zone.GetUtcOffset(local - Day);
        var later = zone.GetUtcOffset(local + Day);
        if (zone.GetUtcOffset(local - earlier) == earlier)
        {
            return local - earlier;
        }

        return zone.GetUtcOffset(local - later) == later ? local - later : FindChange(local - later, local - earlier);
    }

    /// <summary>Returns the first whole second that has the offset of <paramref name="end"/>, which differs from that of the start.</summary>
    private DateTime FindChange(DateTime start, DateTime end)
    {
        var offset = zone.GetUtcOffset(end);
        var before = start.Ticks / TimeSpan.TicksPerSecond;
        var from = end.Ticks / TimeSpan.TicksPerSecond;
        while (from - before > 1)
        {
            var middle = before + ((from - before) / 2);
            if (zone.GetUtcOffset(At(middle)) == offset)
            {
                from = middle;
            }
            else
            {
                before = middle;
            }
        }

        return At(from);

        static DateTime At(long seconds) => new(seconds * TimeSpan.TicksPerSecond, DateTimeKind.Utc);
    }
}
