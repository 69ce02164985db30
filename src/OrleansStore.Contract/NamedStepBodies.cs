using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Contract;

// These records declare the steps on documents and jobs for DocumentStepJson, JobStepJson and the OpenAPI document.

/// <summary>Reads or deletes a document.</summary>
/// <param name="Collection">The name of the collection, as plain text.</param>
/// <param name="Id">The id of the document, as plain text.</param>
/// <param name="Revision">A condition of the transaction: the revision of the document, or 0 if there must be none.</param>
/// <param name="Exists">A condition of the transaction: whether the document exists.</param>
/// <param name="Keyspace">The keyspace of the collection, if it is not that of the request.</param>
internal sealed record DocumentStepBody(string Collection, string Id, Revision? Revision = null, bool? Exists = null, string? Keyspace = null);

/// <summary>Creates or replaces a document, and creates its collection if necessary.</summary>
/// <param name="Collection">The name of the collection, as plain text.</param>
/// <param name="Id">The id of the document, as plain text.</param>
/// <param name="Document">A JSON object. It is stored byte for byte.</param>
/// <param name="Ttl">The time to live, such as <c>30s</c>, or <c>never</c>.</param>
/// <param name="Expires">When the document expires, in place of <c>ttl</c>.</param>
/// <param name="Lease">The lease to attach the document to.</param>
/// <param name="Flags">A number that the application stores with the document.</param>
/// <param name="Revision">A condition of the transaction: the revision of the document, or 0 if there must be none.</param>
/// <param name="Exists">A condition of the transaction: whether the document exists.</param>
/// <param name="Keyspace">The keyspace of the collection, if it is not that of the request.</param>
internal sealed record PutDocumentBody(
    string Collection, string Id, IReadOnlyDictionary<string, JsonElement> Document, string? Ttl = null, WallTime? Expires = null, LeaseId? Lease = null,
    uint? Flags = null, Revision? Revision = null, bool? Exists = null, string? Keyspace = null);

/// <summary>Changes members of an existing document. It keeps its expiry, lease and flags.</summary>
/// <param name="Collection">The name of the collection, as plain text.</param>
/// <param name="Id">The id of the document, as plain text.</param>
/// <param name="Patch">A JSON Merge Patch (RFC 7396) that is an object. A member with the value null is removed.</param>
/// <param name="Revision">A condition of the transaction: the revision of the document.</param>
/// <param name="Exists">A condition of the transaction: whether the document exists.</param>
/// <param name="Keyspace">The keyspace of the collection, if it is not that of the request.</param>
internal sealed record PatchDocumentBody(
    string Collection, string Id, IReadOnlyDictionary<string, JsonElement> Patch, Revision? Revision = null, bool? Exists = null, string? Keyspace = null);

/// <summary>Adds a job.</summary>
/// <param name="Queue">The name of the queue, as plain text.</param>
/// <param name="Value">Any JSON of at most 128 KiB.</param>
/// <param name="Delay">How long the job waits before it is due, by the clock of the store.</param>
/// <param name="At">When the job is due, in place of <c>delay</c>.</param>
/// <param name="Id">No job is added while another one with this id waits for its first attempt.</param>
/// <param name="Keyspace">The keyspace of the queue, if it is not that of the request.</param>
/// <param name="Now">Replaces the time of a store for tests. Other stores ignore it.</param>
/// <param name="Trace">The W3C trace parent that the attempts continue. The default is the header <c>traceparent</c>.</param>
internal sealed record EnqueueStepBody(
    string Queue, [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value, TimeSpan? Delay = null, WallTime? At = null, string? Id = null,
    string? Keyspace = null, WallTime? Now = null, string? Trace = null);

/// <summary>Deletes a job. The transaction also succeeds if there is none.</summary>
/// <param name="Queue">The name of the queue, as plain text.</param>
/// <param name="Id">The id of a job that waits for its first attempt.</param>
/// <param name="Key">The key of a job in any state, from a list of the jobs, in place of <c>id</c>.</param>
/// <param name="Keyspace">The keyspace of the queue, if it is not that of the request.</param>
internal sealed record CancelJobBody(string Queue, string? Id = null, StoreKey? Key = null, string? Keyspace = null);

/// <summary>Completes a claimed job. If its attempt is over, the transaction fails with <c>lock-lost</c>.</summary>
/// <param name="Queue">The name of the queue, as plain text.</param>
/// <param name="Key">The receipt, which is the <c>key</c> that the claim has returned.</param>
/// <param name="Keyspace">The keyspace of the queue, if it is not that of the request.</param>
internal sealed record CompleteJobBody(string Queue, StoreKey Key, string? Keyspace = null);

/// <summary>The result of a put or a patch of a document.</summary>
/// <param name="Id">The id of the document.</param>
/// <param name="Revision">Its new revision.</param>
/// <param name="Bucket">The bucket that executed the write.</param>
/// <param name="Durability">How many full replicas had stored it durably.</param>
/// <param name="RequestId">The id of the request.</param>
/// <param name="Expires">When the document expires.</param>
internal sealed record DocumentWriteAnswer(
    string Id, Revision Revision, ulong? Bucket = null, int? Durability = null, string? RequestId = null, WallTime? Expires = null);
