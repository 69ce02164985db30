using System.Text.Json.Serialization;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>
/// The JSON output of the record commands, with the names that the HTTP interface uses. Scripts rely on them. Members that are null are omitted.
/// </summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ItemOutput)), JsonSerializable(typeof(WriteOutput)), JsonSerializable(typeof(OutcomeOutput))]
[JsonSerializable(typeof(PrefixOutput)), JsonSerializable(typeof(WatchOutput)), JsonSerializable(typeof(CountOutput))]
internal sealed partial class RecordJson : JsonSerializerContext;

internal sealed record ItemOutput(
    string Key,
    ulong? Revision = null,
    int? Size = null,
    string? ContentType = null,
    string? Expires = null,
    string? Lease = null,
    ReadOnlyMemory<byte>? Value = null,
    string? Position = null)
{
    public static ItemOutput Of(StoreItem item, bool withValue) => new(
        KeyText.Encode(item.Key),
        item.Revision.Value,
        item.ValueBytes,
        item.ContentType,
        item.ExpiresAt is { } end ? TimeOption.Show(end) : null,
        item.Lease?.ToString(),
        withValue ? item.Value : default(ReadOnlyMemory<byte>?));
}

internal sealed record WriteOutput(
    string Status = "applied",
    string? Key = null,
    string? Operation = null,
    long? Value = null,
    bool? Succeeded = null,
    IEnumerable<StepOutput>? Operations = null,
    int? FailedGuard = null,
    ulong? PresentRevision = null,
    ulong? Revision = null,
    int? Durability = null,
    string? Position = null,
    string? RequestId = null);

internal sealed record StepOutput(string Key, string Operation, long? Number, bool? More, bool? Compacted, IEnumerable<ItemOutput>? Items);

internal sealed record OutcomeOutput(string Outcome, string Key, ulong? Revision, string? Result, string RequestId);

internal sealed record PrefixOutput(
    string Status, string Prefix, long Count, long? Replaced = null, long? Ended = null, int? IncompleteBuckets = null, string? CompleteSince = null,
    long? Refused = null, long? QueueRecords = null);

internal sealed record WatchOutput(string Event, string? Token, ulong? Bucket, ulong? Revision, string? Time, IEnumerable<ChangeOutput>? Changes);

/// <summary>A change. The record before the change has the same form, without a type and a key.</summary>
internal sealed record ChangeOutput(
    string? Type,
    string? Key,
    ulong Revision,
    ulong CreateRevision,
    ulong Version,
    ReadOnlyMemory<byte>? Value,
    string? ContentType,
    string? Expires,
    string? Lease,
    ChangeOutput? Previous = null);

/// <summary>The number of records in a range, and its revision if the keys share a bucket.</summary>
internal sealed record CountOutput(long Count, ulong? Revision);
