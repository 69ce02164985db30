namespace OrleansStore.Service.Access.Tables;

/// <summary>Reads and writes the system records of the default keyspace, linearizably.</summary>
/// <remarks>Calls are not throttled, so that an overloaded datacenter still learns of revocations.</remarks>
internal interface IAccessRecordStore
{
    ValueTask<ReadResult> ReadAsync(StoreKey key, TimeSpan timeout);

    ValueTask<ScanReply> ScanAsync(ScanRequest request, TimeSpan timeout);

    ValueTask<WriteResult> WriteAsync(Transaction transaction, TimeSpan timeout, CancellationToken cancellationToken);
}
