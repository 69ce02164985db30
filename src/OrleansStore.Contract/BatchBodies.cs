using OrleansStore.Contract.Collections;

namespace OrleansStore.Contract;

/// <summary>Many puts that do not depend on each other.</summary>
/// <param name="Puts">Up to 10,000 puts of different keys, none with <c>keyspace</c>. Each bucket takes up to 128 of them, with 3 MiB in all.</param>
/// <param name="IfAbsent">Whether each put requires that its key has no record.</param>
internal sealed record PutManyBody(IReadOnlyList<PutBody> Puts, bool IfAbsent = false);

/// <summary>The results of many puts.</summary>
/// <param name="Results">One result for each put, in their order.</param>
/// <param name="Buckets">The number of buckets of the keyspace.</param>
internal sealed record PutManyAnswer(IReadOnlyList<PutResultEntry> Results, int Buckets);

/// <summary>The result of one put of a batch. It has either <c>outcome</c> or <c>code</c>.</summary>
/// <param name="Outcome">If the put was applied: what it did.</param>
/// <param name="Revision">If the put was applied: the revision of the record.</param>
/// <param name="Durability">If the put was applied: how many full replicas had stored it durably.</param>
/// <param name="Code">If the put was not applied, or its outcome is unknown: the error code.</param>
/// <param name="Detail">Describes the error.</param>
/// <param name="Skipped">Whether the error may be that of another put in the same bucket. Send this put again, alone and with a new id.</param>
/// <param name="RequestId">If the outcome is unknown: the id with which to query it.</param>
/// <param name="Refusal">For <c>duplicate-value</c> and <c>invalid-document</c>: the document and the index, if they are known.</param>
internal sealed record PutResultEntry(
    OperationOutcome? Outcome = null, Revision? Revision = null, int? Durability = null, string? Code = null, string? Detail = null, bool Skipped = false,
    string? RequestId = null, RefusalEntry? Refusal = null);

/// <summary>Many keys to read, each on its own.</summary>
/// <param name="Keys">Up to 1,000 keys, percent-encoded.</param>
internal sealed record GetManyBody(IReadOnlyList<StoreKey> Keys)
{
    public const int MaxKeys = 1000;
}

/// <summary>The results of many reads.</summary>
/// <param name="Results">One result for each key, in their order.</param>
internal sealed record GetManyAnswer(IReadOnlyList<GetResultEntry> Results);

/// <summary>The result of one read of a batch. It has exactly one of <c>record</c>, <c>code</c> and <c>skipped</c>.</summary>
/// <param name="Record">The record, with its value.</param>
/// <param name="Code">The error code: <c>not-found</c> if the key has no record.</param>
/// <param name="Detail">Describes an error other than <c>not-found</c>.</param>
/// <param name="Skipped">Whether the value was left out because the response would exceed 1 MiB of values. Read this key again.</param>
internal sealed record GetResultEntry(ScanEntry? Record = null, string? Code = null, string? Detail = null, bool Skipped = false);
