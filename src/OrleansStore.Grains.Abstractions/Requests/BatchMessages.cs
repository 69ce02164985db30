namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>Asks how to group the puts of a batch.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.get-grouping")]
internal sealed record GetGrouping : RouterRequest<Grouping>;

/// <summary>The number of groups into which <see cref="KeyPlacement"/> divides the keys of a keyspace; 0 if batches cannot be used yet.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.grouping")]
internal sealed record Grouping(int Count);

/// <summary>Writes puts of one group with one log entry.</summary>
/// <remarks>If the keys do not share a group, the result is that of an attempt from before the split, or else a mismatch without effect.</remarks>
[GenerateSerializer, Immutable, Alias("orleansstore.put-group")]
internal sealed record PutGroup(Transaction Transaction, RequestIdentity Identity) : RouterRequest<WriteResult>;

/// <summary>Reads records of the default namespace linearizably. A key without a result in the answer must be read on its own.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.get-records")]
internal sealed record GetRecords(StoreKey[] Keys, ReadTerms Terms) : RouterRequest<ReadResult?[]>
{
    public const int MaxKeys = 256;
}
