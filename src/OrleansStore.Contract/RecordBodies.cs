using System.Text.Json.Serialization;

namespace OrleansStore.Contract;

// The server writes these bodies token by token, because they are on hot paths or are streamed. The records describe them in the OpenAPI document.

/// <summary>The result of a put.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Revision">The revision of the write.</param>
/// <param name="Bucket">The bucket of the key.</param>
/// <param name="Durability">How many full replicas had stored the write durably.</param>
/// <param name="RequestId">The id of the request.</param>
/// <param name="Expires">When the record expires, if it does.</param>
internal sealed record PutAnswer(StoreKey Key, Revision Revision, ulong Bucket, int Durability, string RequestId, WallTime? Expires = null);

/// <summary>The result of an increment.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Value">The new number.</param>
/// <param name="Revision">The revision of the write.</param>
/// <param name="Bucket">The bucket of the key.</param>
/// <param name="Durability">How many full replicas had stored the write durably.</param>
/// <param name="RequestId">The id of the request.</param>
internal sealed record IncrementAnswer(StoreKey Key, long Value, Revision Revision, ulong Bucket, int Durability, string RequestId);

/// <summary>One page of a scan.</summary>
/// <param name="Items">The records, in the order of their keys.</param>
/// <param name="Next">The cursor of the next page, or null on the last page.</param>
/// <param name="Revision">The revision that the page shows, if all keys of the range share a bucket.</param>
/// <param name="LostBuckets">With <c>consistency=uncommitted</c>: how many buckets are missing because none of their replicas is reachable.</param>
/// <param name="IncompleteBuckets">With <c>deleted=known</c>: how many buckets have no history back to <c>at</c>.</param>
/// <param name="CompleteSince">With <c>incompleteBuckets</c>: the time since which all buckets know their deletions.</param>
internal sealed record ScanAnswer(
    IReadOnlyList<ScanEntry> Items, string? Next, Revision? Revision = null, int? LostBuckets = null, int? IncompleteBuckets = null,
    WallTime? CompleteSince = null);

/// <summary>The number of records in a range.</summary>
/// <param name="Count">The number.</param>
/// <param name="Revision">The revision at which they were counted, if all keys of the range share a bucket.</param>
internal sealed record CountAnswer(long Count, Revision? Revision = null);

/// <summary>A record in a scan.</summary>
/// <param name="Key">Its key, percent-encoded.</param>
/// <param name="Revision">The revision of its last change.</param>
/// <param name="Size">The length of its value in bytes.</param>
/// <param name="ContentType">The content type of its value.</param>
/// <param name="Value">With <c>values=true</c>: its value, as base64.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="Lease">The lease that it is attached to.</param>
/// <param name="Flags">The number that the application stored with it, unless that is 0.</param>
/// <param name="WideFlags">The 64-bit flags of a Consul record, if they do not fit into <c>flags</c>.</param>
internal sealed record ScanEntry(
    StoreKey Key, Revision Revision, int Size, string ContentType, byte[]? Value = null, WallTime? Expires = null, LeaseId? Lease = null, uint? Flags = null,
    ulong? WideFlags = null)
{
    /// <summary><c>key</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyText => PlainText.Of(Key);
}

/// <summary>The result of a long poll.</summary>
/// <param name="Events">The changes; empty if the wait timed out.</param>
/// <param name="Next">The token to pass as <c>from</c> in the next poll.</param>
internal sealed record WatchAnswer(IReadOnlyList<WatchEventEntry> Events, string Next);

/// <summary>An event of a watch. A stream of JSON lines has one on each line.</summary>
/// <param name="Event"><c>open</c>, <c>change</c>, <c>listed</c>, <c>progress</c>, <c>compacted</c>, <c>unavailable</c> or <c>failed</c>.</param>
/// <param name="Token">The token that resumes the watch after this event.</param>
/// <param name="Bucket">The bucket that changed or was compacted.</param>
/// <param name="Revision">The revision of the changes.</param>
/// <param name="Time">When the changes were made.</param>
/// <param name="Changes">All changes of the revision.</param>
/// <param name="Oldest">For <c>compacted</c>: the oldest available revision.</param>
/// <param name="Code">For <c>failed</c>: the error code.</param>
/// <param name="Detail">Why the watch ends.</param>
internal sealed record WatchEventEntry(
    string Event, string? Token = null, ulong? Bucket = null, Revision? Revision = null, WallTime? Time = null, IReadOnlyList<ChangeEntry>? Changes = null,
    Revision? Oldest = null, string? Code = null, string? Detail = null);

/// <summary>A change of one record.</summary>
/// <param name="Type"><c>put</c>, <c>delete</c> or <c>expire</c>.</param>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Previous">With <c>previous=true</c>: the record before the change, if there was one.</param>
internal sealed record ChangeEntry(string Type, StoreKey Key, WatchedRecordEntry? Previous = null) : WatchedRecordEntry
{
    /// <summary><c>key</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyText => PlainText.Of(Key);
}

/// <summary>A record in a watch.</summary>
internal record WatchedRecordEntry
{
    /// <summary>The revision of its last change.</summary>
    public required Revision Revision { get; init; }

    /// <summary>The revision at which it was created; 0 if it was removed.</summary>
    public required Revision CreateRevision { get; init; }

    /// <summary>How many times it was written since it was created; 0 if it was removed.</summary>
    public required ulong Version { get; init; }

    /// <summary>Its value, as base64.</summary>
    public byte[]? Value { get; init; }

    /// <summary>The length of its value in bytes, if the value is left out.</summary>
    public int? Size { get; init; }

    /// <summary>The content type of its value.</summary>
    public string? ContentType { get; init; }

    /// <summary>When it expires.</summary>
    public WallTime? Expires { get; init; }

    /// <summary>The lease that it is attached to.</summary>
    public LeaseId? Lease { get; init; }

    /// <summary>The number that the application stored with it, unless that is 0.</summary>
    public uint? Flags { get; init; }

    /// <summary>The 64-bit flags of a Consul record, if they do not fit into <c>flags</c>.</summary>
    public ulong? WideFlags { get; init; }
}
