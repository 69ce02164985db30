namespace OrleansStore.Contract;

// These records declare the members of a transaction for TransactionReader and for the OpenAPI document. Only steps on files are written from them.

/// <summary>Operations that are applied atomically if all conditions hold.</summary>
/// <param name="Guards">The conditions in the older format. Use either this member or <c>if</c>.</param>
/// <param name="If">The conditions.</param>
/// <param name="Then">The operations to apply if all conditions hold. No key may be changed twice.</param>
/// <param name="Else">The operations to apply if a condition fails, on any keys. Without this member, the transaction fails instead.</param>
/// <param name="Lock">The tokens of locks that the caller must still hold.</param>
internal sealed record TransactionBody(
    IReadOnlyList<GuardBody>? Guards = null, IReadOnlyList<CompareBody>? If = null, IReadOnlyList<StepBody>? Then = null, IReadOnlyList<StepBody>? Else = null,
    IReadOnlyList<string>? Lock = null);

/// <summary>One or more conditions on a key.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Revision">The revision of its last change; 0 if it must have no record.</param>
/// <param name="Exists">Whether it must have a record.</param>
/// <param name="Value">The value that it must have, as base64.</param>
/// <param name="Text">The value as plain text, in place of <c>value</c>.</param>
/// <param name="Keyspace">The keyspace of the key, if it is not that of the request.</param>
internal sealed record GuardBody(
    StoreKey Key, Revision? Revision = null, bool? Exists = null, byte[]? Value = null, string? Text = null, string? Keyspace = null);

/// <summary>Compares one field of a key, or of every key with a prefix or in a range.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Prefix">The prefix, in place of <c>key</c>.</param>
/// <param name="CreateRevision">Compares the revision at which the record was created.</param>
/// <param name="Revision">Compares the revision of the last change.</param>
/// <param name="Version">Compares how many times the record was written.</param>
/// <param name="Value">Compares the value, given as base64.</param>
/// <param name="Text">Compares the value, given as plain text.</param>
/// <param name="Exists">Compares whether there is a record.</param>
/// <param name="Count">Compares the number of records with the prefix.</param>
/// <param name="Lease">Compares the lease of the record. If no other field is given, null stands for no lease.</param>
/// <param name="Op">The operator: <c>=</c> (the default), <c>!=</c>, <c>&lt;</c> or <c>&gt;</c>.</param>
/// <param name="Keyspace">The keyspace of the key, if it is not that of the request.</param>
/// <param name="File">The path of a file, in place of <c>key</c>. Its <c>version</c> is its revision, and its bytes cannot be compared.</param>
/// <param name="Start">The first key of a range, in place of <c>key</c>. With <c>prefix</c>, it narrows that.</param>
/// <param name="End">The end of a range, exclusive. With <c>prefix</c>, it narrows that.</param>
/// <param name="Schema">For the key of a document: compares the <c>version</c> of the collection that its bucket enforces, or 2^63 - 1 for none.</param>
/// <param name="Holders">For the key in the <c>guard</c> of a query: compares how many other documents have the unique value.</param>
/// <param name="Collection">The collection of a document, in place of <c>key</c>.</param>
/// <param name="Queue">A queue, in place of <c>key</c>. <c>exists</c> then compares whether a job with the id waits for its first attempt.</param>
/// <param name="Id">With <c>collection</c> or <c>queue</c>: the id of the document or the job.</param>
internal sealed record CompareBody(
    StoreKey? Key = null, StoreKey? Prefix = null, Revision? CreateRevision = null, Revision? Revision = null, ulong? Version = null, byte[]? Value = null,
    string? Text = null, bool? Exists = null, int? Count = null, LeaseId? Lease = null, string? Op = null, string? Keyspace = null, string? File = null,
    StoreKey? Start = null, StoreKey? End = null, ulong? Schema = null, ulong? Holders = null, string? Collection = null, string? Queue = null,
    string? Id = null);

/// <summary>One operation of a transaction. It has exactly one member.</summary>
internal sealed record StepBody(
    PutBody? Put = null, DeleteBody? Delete = null, GetBody? Get = null, IncrementBody? Increment = null, CommitFileBody? CommitFile = null,
    MoveFileBody? MoveFile = null, DeleteFileBody? DeleteFile = null, DocumentStepBody? GetDocument = null, PutDocumentBody? PutDocument = null,
    PatchDocumentBody? PatchDocument = null, DocumentStepBody? DeleteDocument = null, EnqueueStepBody? Enqueue = null, CancelJobBody? CancelJob = null,
    CompleteJobBody? CompleteJob = null);

/// <summary>Writes a record.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Value">The value, as base64.</param>
/// <param name="Text">The value as plain text, in place of <c>value</c>.</param>
/// <param name="ContentType">The content type of the value.</param>
/// <param name="Ttl">The time to live, such as <c>30s</c>, or <c>never</c>.</param>
/// <param name="Expires">When the record expires, in place of <c>ttl</c>.</param>
/// <param name="Lease">The lease to attach the record to.</param>
/// <param name="Flags">A number that the application stores with the record.</param>
/// <param name="Keyspace">The keyspace of the key, if it is not that of the request.</param>
/// <param name="WideFlags">The 64-bit flags of a Consul record, in place of <c>flags</c>.</param>
internal sealed record PutBody(
    StoreKey Key, byte[]? Value = null, string? Text = null, string? ContentType = null, string? Ttl = null, WallTime? Expires = null, LeaseId? Lease = null,
    uint? Flags = null, string? Keyspace = null, ulong? WideFlags = null);

/// <summary>Deletes a record, or all records with a prefix or in a range.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Keyspace">The keyspace of the key, if it is not that of the request.</param>
/// <param name="Prefix">The prefix, in place of <c>key</c>.</param>
/// <param name="Start">The first key of a range, in place of <c>key</c>. With <c>prefix</c>, it narrows that.</param>
/// <param name="End">The end of a range, exclusive. With <c>prefix</c>, it narrows that.</param>
internal sealed record DeleteBody(StoreKey? Key = null, string? Keyspace = null, StoreKey? Prefix = null, StoreKey? Start = null, StoreKey? End = null);

/// <summary>Reads a record, or the records with a prefix or in a range.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="Prefix">The prefix, in place of <c>key</c>.</param>
/// <param name="Limit">The most records to read for a prefix: from 1 to 1,000, and 100 by default.</param>
/// <param name="Count">Whether to count the records with the prefix instead of reading them.</param>
/// <param name="Keyspace">The keyspace of the key, if it is not that of the request.</param>
/// <param name="Start">The first key of a range, in place of <c>key</c>. With <c>prefix</c>, it narrows that.</param>
/// <param name="End">The end of a range, exclusive. With <c>prefix</c>, it narrows that.</param>
internal sealed record GetBody(
    StoreKey? Key = null, StoreKey? Prefix = null, int? Limit = null, bool? Count = null, string? Keyspace = null, StoreKey? Start = null,
    StoreKey? End = null);

/// <summary>Adds to the number in a record.</summary>
/// <param name="Key">The key, percent-encoded.</param>
/// <param name="By">The amount to add; 1 by default.</param>
/// <param name="Min">The lowest result allowed.</param>
/// <param name="Max">The highest result allowed.</param>
/// <param name="Ttl">The time to live of the record if the increment creates it. An existing record keeps its expiry.</param>
/// <param name="Expires">When the record expires if the increment creates it, in place of <c>ttl</c>.</param>
/// <param name="Keyspace">The keyspace of the key, if it is not that of the request.</param>
internal sealed record IncrementBody(
    StoreKey Key, long? By = null, long? Min = null, long? Max = null, string? Ttl = null, WallTime? Expires = null, string? Keyspace = null);

/// <summary>Makes a file of an upload.</summary>
/// <param name="Upload">The id of the upload.</param>
/// <param name="Parts">The parts, in rising order of their numbers. The default is all parts.</param>
/// <param name="Crc32c">The checksum that the whole file must have.</param>
/// <param name="Ttl">The time to live of the file, such as <c>30s</c>, or <c>never</c>.</param>
/// <param name="Lease">The lease to attach the file to.</param>
internal sealed record CommitFileBody(string Upload, IReadOnlyList<PartBody>? Parts = null, string? Crc32c = null, string? Ttl = null, LeaseId? Lease = null);

/// <summary>Moves a file, and replaces a file at the target.</summary>
/// <param name="From">The path of the file, percent-encoded.</param>
/// <param name="To">Its new path.</param>
internal sealed record MoveFileBody(string From, string To);

/// <summary>Deletes a file.</summary>
/// <param name="Path">The path, percent-encoded.</param>
internal sealed record DeleteFileBody(string Path);
