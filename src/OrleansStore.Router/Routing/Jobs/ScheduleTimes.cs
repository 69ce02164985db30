using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Computes the times of one schedule, by the present rules of its zone.</summary>
internal sealed class ScheduleTimes
{
    private const string LocalFormat = "s";

    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(366);

    // Another silo may just have fired a time that has not come here yet.
    private static readonly TimeSpan ClockMargin = TimeSpan.FromSeconds(5);

    private readonly ScheduleEntry _entry;

    // Null for an interval.
    private readonly CronTimes? _cron;

    private ScheduleTimes(ScheduleEntry entry, TimeZoneInfo zone)
    {
        _entry = entry;
        if (entry is { Every: { } every, Cron: null, Zone: null })
        {
            _ = StrictBody.CheckRange(every, MinInterval, MaxInterval, "/every");
            return;
        }

        _cron = entry is { Cron: { } cron, Every: null }
            ? CronSyntax.Parse(cron, zone)
            : throw new MalformedJsonException("Give either 'every', or 'cron' with an optional 'zone'.");
    }

    /// <summary>When the next job is due. It differs from the stored time if the rules of the zone have changed.</summary>
    public WallTime Due => DueOf(_entry);

    /// <summary>Returns the times of a new declaration, whose entry has the present as its time.</summary>
    /// <exception cref="MalformedJsonException">The schedule is invalid or ambiguous, or this machine lacks its zone.</exception>
    public static ScheduleTimes OfDeclaration(ScheduleEntry entry, TimeZones zones)
    {
        if (entry.Cron is { } cron)
        {
            CronSyntax.RequireOneMeaning(cron);
        }

        return new(entry, zones.Find(entry.Zone)
            ?? throw new MalformedJsonException("The server knows no such time zone. Give an IANA name such as Europe/Paris, with its capitals.", "/zone"));
    }

    /// <summary>Returns the times of a stored schedule, or null and the reason why this machine cannot fire it.</summary>
    public static ScheduleTimes? OfStored(ScheduleEntry entry, TimeZones zones, out string? error)
    {
        if (zones.FindStored(entry.Zone) is not { } zone)
        {
            error = $"This server lacks the time zone {entry.Zone}. Install tzdata and tzdata-legacy.";
            return null;
        }

        try
        {
            error = null;
            return new(entry, zone);
        }
        catch (MalformedJsonException invalid)
        {
            error = invalid.Message;
            return null;
        }
    }

    /// <summary>Returns the entry with its first time after an instant; null if there is none. An interval keeps the phase of the entry's time.</summary>
    public ScheduleEntry? After(WallTime now)
    {
        if (_cron is null)
        {
            var interval = _entry.Every!.Value.Ticks;
            return _entry with { Next = _entry.Next + TimeSpan.FromTicks((((now - _entry.Next).Ticks / interval) + 1) * interval) };
        }

        if (_cron.After(QueueKeys.ToDate(now).UtcDateTime) is not var (instant, local))
        {
            return null;
        }

        var text = _entry.Zone is null or "UTC" ? null : local.ToString(LocalFormat, CultureInfo.InvariantCulture);
        return _entry with { Next = QueueKeys.ToWall(instant), Local = text };
    }

    /// <summary>Returns the entry that replaces a stored one. It keeps the next time if the declaration has that time too, and no earlier one.</summary>
    /// <remarks>So a due job survives any other spelling of its time, and a time that a wrong clock has put far ahead does not.</remarks>
    /// <exception cref="MalformedJsonException">The schedule has no time in the future.</exception>
    public ScheduleEntry Replace(ScheduleEntry? old, WallTime now)
    {
        var first = After(now) ?? throw new MalformedJsonException("The cron expression names no time in the future.", "/cron");
        if (old is null || old.Every != _entry.Every)
        {
            return first;
        }

        if (_cron is null)
        {
            return old.Next <= first.Next + ClockMargin ? _entry with { Next = old.Next } : first;
        }

        var due = old.Zone == _entry.Zone ? DueOf(old) : old.Next;
        var isInTime = due <= After(now + ClockMargin + (due - old.Next).Duration())?.Next;
        return isInTime && due > WallTime.Zero && After(new WallTime(due.UnixMilliseconds - 1)) is { } kept && kept.Next == due ? kept : first;
    }

    private WallTime DueOf(ScheduleEntry entry)
    {
        const DateTimeStyles styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        var next = QueueKeys.ToDate(entry.Next).UtcDateTime;

        // Any program may have written the record, so a local time far from its instant is ignored.
        return _cron is not null && DateTime.TryParseExact(entry.Local, LocalFormat, CultureInfo.InvariantCulture, styles, out var local)
            && (local - next).Duration() < TimeSpan.FromDays(1) && next.Year < DateTime.MaxValue.Year
            ? QueueKeys.ToWall(_cron.InstantOf(local, next))
            : entry.Next;
    }
}
