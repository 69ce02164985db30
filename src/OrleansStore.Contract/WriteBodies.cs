using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Contract.Collections;

namespace OrleansStore.Contract;

/// <summary>The result of a transaction that was executed.</summary>
/// <param name="Revision">The revision of the write.</param>
/// <param name="Bucket">The bucket that executed it.</param>
/// <param name="Durability">How many full replicas had stored it durably.</param>
/// <param name="RequestId">The id of the request.</param>
/// <param name="Succeeded">Whether the conditions held. It is present together with <c>results</c>.</param>
/// <param name="Operations">The outcome of each operation, if the request has no <c>if</c>, <c>else</c>, get or increment.</param>
/// <param name="Results">The result of each step of the branch that ran. It is omitted if the request has only <c>guards</c>, puts and deletes.</param>
internal sealed record TransactionAnswer(
    Revision Revision, ulong? Bucket = null, int? Durability = null, string? RequestId = null, [property: JsonPropertyOrder(-1)] bool? Succeeded = null,
    IReadOnlyList<OperationOutcome>? Operations = null, IReadOnlyList<StepEntry>? Results = null);

/// <summary>The result of one step of a transaction.</summary>
/// <param name="Outcome">For a put or a delete: what it did.</param>
/// <param name="Value">For an increment: the new number.</param>
/// <param name="Count">For a get with <c>count</c>: the number of records.</param>
/// <param name="Items">For any other get: the records.</param>
/// <param name="More">Whether the get has more records than <c>items</c> shows.</param>
/// <param name="Compacted">Whether the transaction was a repetition, and the store no longer has the records that the get read.</param>
/// <param name="Deleted">For the deletion of a range: the number of records that it removed.</param>
/// <param name="Id">For <c>getDocument</c>: the id.</param>
/// <param name="Revision">For <c>getDocument</c>: the revision of the document, or 0 if there is none.</param>
/// <param name="Document">For <c>getDocument</c>: the JSON, or null if there is none. A record that is not a JSON object is in <c>items</c> instead.</param>
/// <param name="Key">For <c>getDocument</c>: the key of its record, percent-encoded.</param>
/// <param name="Expires">For <c>getDocument</c>: when it expires.</param>
/// <param name="Lease">For <c>getDocument</c>: the lease that it is attached to.</param>
/// <param name="Flags">For <c>getDocument</c>: the number that the application stored with it.</param>
/// <param name="Added">For <c>enqueue</c>: false if a job with the same id was waiting.</param>
/// <param name="Token">For <c>enqueue</c>: the token of the new job, or of the waiting one.</param>
internal sealed record StepEntry(
    OperationOutcome? Outcome = null, long? Value = null, long? Count = null, IReadOnlyList<RecordEntry>? Items = null, bool More = false,
    bool Compacted = false, long? Deleted = null, string? Id = null, Revision? Revision = null, JsonElement? Document = null, StoreKey? Key = null,
    WallTime? Expires = null, LeaseId? Lease = null, uint? Flags = null, bool? Added = null, string? Token = null);

/// <summary>A record that a transaction read.</summary>
/// <param name="Key">Its key, percent-encoded.</param>
/// <param name="Revision">The revision of its last change.</param>
/// <param name="Size">The length of its value in bytes.</param>
/// <param name="ContentType">The content type of its value.</param>
/// <param name="CreateRevision">The revision at which it was created.</param>
/// <param name="Version">How many times it was written since it was created.</param>
/// <param name="Value">Its value, as base64.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="Lease">The lease that it is attached to.</param>
/// <param name="Flags">The number that the application stored with it.</param>
/// <param name="WideFlags">The 64-bit flags of a Consul record, if they do not fit into <c>flags</c>.</param>
internal sealed record RecordEntry(
    StoreKey Key, Revision Revision, int Size, string ContentType, Revision CreateRevision, ulong Version, byte[] Value, WallTime? Expires = null,
    LeaseId? Lease = null, uint? Flags = null, ulong? WideFlags = null)
{
    /// <summary><c>key</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeyText => PlainText.Of(Key);
}

/// <summary>The progress of deleting the records with a prefix.</summary>
/// <param name="Deleted">How many records this request deleted, or would delete in a dry run.</param>
/// <param name="Next">The cursor with which to repeat the request, or null if no records remain.</param>
internal sealed record PrefixDeletionAnswer(long Deleted, string? Next);

/// <summary>A query for the outcome of a write.</summary>
/// <param name="Key">The first key of the write, percent-encoded.</param>
/// <param name="RequestId">The request id of the write, or its idempotency key.</param>
/// <param name="FirstSent">When the write was first sent. With it, the store can prove more often that a write never happened.</param>
internal sealed record OutcomeQueryBody(StoreKey Key, string RequestId, WallTime? FirstSent = null);

/// <summary>The outcome of a write. It cannot change any more.</summary>
/// <param name="Outcome"><c>applied</c>, <c>rejected</c>, <c>never-applied</c> or <c>expired</c>.</param>
/// <param name="Key">The key of the query.</param>
/// <param name="Revision">If the write was applied or rejected: its revision.</param>
/// <param name="Bucket">The bucket of the key.</param>
/// <param name="Durability">If the write was applied or rejected: how many full replicas had stored it durably.</param>
/// <param name="RequestId">The request id of the write.</param>
/// <param name="Operations">If the write was applied or rejected: the outcome of each operation.</param>
/// <param name="Code">If the write was rejected: the error code.</param>
/// <param name="Succeeded">False if a transaction ran its <c>else</c> branch; otherwise absent.</param>
/// <param name="Refusal">For <c>duplicate-value</c> and <c>invalid-document</c>: the document and the index, if they are known.</param>
internal sealed record OutcomeAnswer(
    string Outcome, StoreKey? Key = null, Revision? Revision = null, ulong? Bucket = null, int? Durability = null, string? RequestId = null,
    IReadOnlyList<OperationOutcome>? Operations = null, string? Code = null, bool? Succeeded = null, RefusalEntry? Refusal = null)
{
    public const string Applied = "applied";
    public const string Rejected = "rejected";
    public const string NeverApplied = "never-applied";
    public const string Expired = "expired";
}
