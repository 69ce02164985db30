using System.Buffers;
using System.Collections.Immutable;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Routing;

/// <summary>The time zones of this machine, and those that stored schedules have needed in vain. Safe for concurrent use.</summary>
internal sealed class TimeZones(Func<MonotonicTime> readNow)
{
    /// <summary>How often a queue with waiting claims checks the zones of its schedules.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(1);

    private const int MaxNameLength = 64;
    private const int MaxReported = 8;

    // The runtime would keep the rules of a zone for ever, so an update of the system's files would need a restart.
    private static readonly TimeSpan RulesLifetime = TimeSpan.FromSeconds(5);

    // It outlasts the longest pause between two counts of the queues.
    private static readonly TimeSpan ReportTime = TimeSpan.FromMinutes(6);
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+-_/");

    private readonly Lock _lock = new();
    private MonotonicTime? _readAt;
    private volatile ImmutableSortedDictionary<string, MonotonicTime> _missing =
        ImmutableSortedDictionary.Create<string, MonotonicTime>(StringComparer.Ordinal);

    /// <summary>Returns the zone with an IANA name, UTC for null, and null if this machine has no such zone.</summary>
    public TimeZoneInfo? Find(string? name)
    {
        if (name is null or "UTC")
        {
            return TimeZoneInfo.Utc;
        }

        lock (_lock)
        {
            if (!(readNow() - _readAt < RulesLifetime))
            {
                TimeZoneInfo.ClearCachedData();
                _readAt = readNow();
            }
        }

        return IsName(name) && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) && zone.Id == name ? zone : null;
    }

    /// <summary>As <see cref="Find"/>, for a stored schedule. The status reports the zone if it is missing.</summary>
    public TimeZoneInfo? FindStored(string? name)
    {
        var zone = Find(name);
        if (name is not null && IsName(name))
        {
            lock (_lock)
            {
                var others = _missing.Remove(name).RemoveRange(_missing.Keys.Except(ListMissing()));
                _missing = zone is null && others.Count < MaxReported ? others.Add(name, readNow()) : others;
            }
        }

        return zone;
    }

    public Readiness AddTo(Readiness readiness) => !_missing.IsEmpty && ListMissing().ToList() is [_, ..] names
        ? new(readiness.Reasons.Add(new ReadinessReason(
            ReadinessCodes.ZoneMissing,
            $"Schedules of jobs cannot fire here, because this machine lacks the time zone {string.Join(" and ", names)}. Install tzdata and tzdata-legacy.",
            IsBlocking: false)))
        : readiness;

    private static bool IsName(string name) =>
        name is { Length: <= MaxNameLength } and [not '/', ..] and not "localtime" && !name.AsSpan().ContainsAnyExcept(NameCharacters);

    private IEnumerable<string> ListMissing() => _missing.Where(each => readNow() - each.Value < ReportTime).Select(static each => each.Key);
}
