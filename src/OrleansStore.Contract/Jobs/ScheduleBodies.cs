using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Contract.Jobs;

/// <summary>A recurring job. Give either <c>cron</c> or <c>every</c>.</summary>
/// <param name="Value">The value of each job: any JSON of at most 128 KiB.</param>
/// <param name="Cron">A cron expression with five fields, or with six if the first is the second.</param>
/// <param name="Zone">The IANA time zone of <c>cron</c>, such as <c>Europe/Paris</c>; UTC by default.</param>
/// <param name="Every">The interval, from 1 s to 366 days.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
internal sealed record ScheduleBody(
    [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value, string? Cron = null, string? Zone = null, TimeSpan? Every = null,
    WallTime? Now = null);

/// <summary>A recurring job and its next time. This is also the stored format.</summary>
/// <param name="Id">Its id, which its jobs have too.</param>
/// <param name="Value">The value of each job.</param>
/// <param name="Next">When the next job is due.</param>
/// <param name="Cron">The cron expression.</param>
/// <param name="Zone">The time zone of <c>cron</c>; missing for UTC.</param>
/// <param name="Every">The interval.</param>
/// <param name="Local">The date and the time of day in the zone that <c>next</c> stands for. They stay if the rules of the zone change.</param>
/// <param name="Error">Why this server cannot fire the schedule.</param>
internal sealed record ScheduleEntry(
    string Id, [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value, WallTime Next, string? Cron = null, string? Zone = null,
    TimeSpan? Every = null, string? Local = null, string? Error = null);

/// <summary>The note of a declaration, from which a repetition gets the same next time. This is a stored format.</summary>
internal sealed record ScheduleNote(WallTime Next, string? Local = null);

/// <summary>A page of schedules in the order of their ids.</summary>
/// <param name="Items">The schedules.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
internal sealed record SchedulesAnswer(IReadOnlyList<ScheduleEntry> Items, string? Next);
