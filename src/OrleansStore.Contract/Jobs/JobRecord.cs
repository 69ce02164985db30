using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Names;

namespace OrleansStore.Contract.Jobs;

/// <summary>The value of a job's record. This is a stored format, in which other programs need to write only the value.</summary>
/// <param name="Value">The payload.</param>
/// <param name="Id">The id, which stays when the job moves.</param>
/// <param name="EnqueuedAt">When it was added.</param>
/// <param name="Attempts">The number of claims. It is raised before a handler runs, so that it also counts attempts that kill their worker.</param>
/// <param name="Trace">The W3C trace parent of the enqueuing caller.</param>
/// <param name="Reserves">True while the id of the job prevents a second one.</param>
/// <param name="Error">Why the last attempt failed.</param>
/// <param name="Lost">Whether the claim of the last attempt expired, so that the job may have ended its worker's process.</param>
/// <param name="Claim">The terms of the running attempt.</param>
/// <param name="ScheduledFor">The time of the schedule that has added the job.</param>
internal sealed record JobRecord(
    [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value, string? Id = null, DateTimeOffset? EnqueuedAt = null, int? Attempts = null,
    string? Trace = null, bool Reserves = false, string? Error = null, bool Lost = false, ClaimTerms? Claim = null, WallTime? ScheduledFor = null)
{
    public const int MaxTraceLength = 256;

    /// <summary>Returns null if the record is no job. It cuts the texts to their limits, so that the job can always be written again.</summary>
    public static JobRecord? TryParse(ReadOnlySpan<byte> json) => QueueJson.TryReadRecord<JobRecord>(json) is { } record
        && record.Attempts is null or (>= 0 and < int.MaxValue) && (record.Id is null || LayerName.IsId(record.Id))
            ? record.WithError(record.Error) with { Trace = record.Trace?.Length <= MaxTraceLength ? record.Trace : null }
            : null;

    public JobRecord WithError(string? error)
    {
        const int max = QueueLimits.MaxErrorLength;
        return this with { Error = error is not { Length: > max } ? error : error[..(char.IsHighSurrogate(error[max - 1]) ? max - 1 : max)] };
    }

    public Operation PutAt(StoreKey key) => Operation.Put(key, QueueJson.Write(this), "application/json", Expiry.Permanent);
}
