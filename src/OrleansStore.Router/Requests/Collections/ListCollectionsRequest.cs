using System.Text;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Lists the collections whose names have a prefix, from a name on. A page may be short, or empty, and still not be the last.</summary>
internal sealed class ListCollectionsRequest(string prefix, string? start, int limit) : CompositeRequest<CollectionPage>
{
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);
    private readonly byte[] _start = Encoding.UTF8.GetBytes(start ?? "");
    private KeyspaceRights? _limits;

    public override string AuditName => "list-collections";

    public override void RequireAccess(AccessCheck access)
    {
        if (Math.Max(_prefix.Length, _start.Length) > IndexLimits.MaxCollectionBytes || limit is < 1 or > ScanRequest.MaxLimit)
        {
            throw IndexJson.Invalid($"A name has at most {IndexLimits.MaxCollectionBytes} bytes, and the limit is from 1 to {ScanRequest.MaxLimit}.");
        }

        access.Records(StoreAction.Scan, NamespaceId.Default, _prefix);
        _limits = access.Limits;
    }

    public override async ValueTask<CollectionPage> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        const byte kind = (byte)IndexRecord.State;
        var scan = new ScanRequest(
            NamespaceId.Indexes, (byte[])[kind, .. _prefix], (byte[])[kind, .. _start], limit: limit, maxBytes: StoreLimits.MaxReadBytes);
        var page = await store.ScanAsync(scan, context, cancellationToken);
        var collections = (page.Status == ReadStatus.Found ? page.Records : throw RecordFailures.Of(page.Status))
            .Select(static record => (Name: NameOf(record.Key.Bytes), State: CollectionState.Decode(record.Value))).Where(static each => each.State.Exists);
        return new([.. collections.Select(each => CollectionRequest.StatusOf(each.Name, each.State, _limits))], page.Next is { } next ? NameOf(next) : null);
    }

    private static string NameOf(ReadOnlyMemory<byte> key) => Encoding.UTF8.GetString(IndexKeys.NameOf(key).Span);
}
