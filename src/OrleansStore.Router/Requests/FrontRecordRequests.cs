using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Requests;

/// <summary>Reads a page of the records that the fronts keep for themselves, for an export. It needs the right to read all keys of the keyspace.</summary>
/// <param name="start">The first key of the page; empty for the first page.</param>
/// <param name="consistency">The consistency level.</param>
internal sealed class ListFrontRecordsRequest(ReadOnlyMemory<byte> start, ReadConsistency consistency) : CompositeRequest<ScanReply>
{
    private const int PageBytes = 256 * 1024;

    public override string AuditName => "list-front-records";

    public override void RequireAccess(AccessCheck access) => access.Records(StoreAction.Scan, NamespaceId.Default, default);

    public override ValueTask<ScanReply> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) => store.ExecuteAsync(
        new ScanPageRequest(new ScanRequest(NamespaceId.Fronts, default, start, default, ScanRequest.MaxLimit, PageBytes, includeValues: true, consistency)),
        context,
        cancellationToken);
}

/// <summary>Writes a record of the fronts, for an import. It needs the right to write all keys of the keyspace.</summary>
/// <param name="key">The key. Its namespace is ignored.</param>
/// <param name="value">The value.</param>
internal sealed class PutFrontRecordRequest(StoreKey key, ReadOnlyMemory<byte> value) : CompositeRequest<StoreReply<WriteResult>>
{
    public string? ContentType { get; init; }

    public WallTime? ExpiresAt { get; init; }

    public uint Flags { get; init; }

    /// <summary>Whether an existing record is left alone. The status is then <see cref="WriteStatus.PreconditionFailed"/>.</summary>
    public bool OnlyIfAbsent { get; init; }

    public override string AuditName => "put-front-record";

    public override void RequireAccess(AccessCheck access) => access.Records(StoreAction.Write, NamespaceId.Default, default);

    public override ValueTask<StoreReply<WriteResult>> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken) =>
        store.ExecuteAsync(new CommitRequest(CreateTransaction(), default), context, cancellationToken);

    private Transaction CreateTransaction()
    {
        try
        {
            var expiry = ExpiresAt is { } end ? Expiry.At(end) : Expiry.Never;
            var put = Operation.Put(new StoreKey(NamespaceId.Fronts, key.Bytes), value, ContentType, expiry, flags: Flags);
            return new Transaction(OnlyIfAbsent ? [Guard.NotExists(put.Key)] : [], [put]);
        }
        catch (ArgumentException e)
        {
            throw new StoreException(ErrorCode.BadRequest, e.Message, isTransient: false, e);
        }
    }
}
