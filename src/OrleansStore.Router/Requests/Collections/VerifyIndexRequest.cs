using System.Buffers.Text;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Compares a part of a ready index with the documents. Each bucket compares at one instant, so concurrent writes cause no differences.</summary>
/// <remarks>The pages first visit the documents, and then the entries. A cursor is the kind of the scan, followed by its position.</remarks>
internal sealed class VerifyIndexRequest(string name, string index, string? cursor) : CollectionRequestBase<IndexDifferences>(name)
{
    public override string AuditName => "verify-index";

    public override void RequireAccess(AccessCheck access) => access.Records(StoreAction.Scan, NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span));

    protected override async ValueTask<IndexDifferences> RunAsync(CancellationToken cancellationToken)
    {
        byte[] place = cursor is null ? [(byte)IndexScanKind.Unindexed] : Base64Url.IsValid(cursor) ? Base64Url.DecodeFromChars(cursor) : [];
        if (place is not ([(byte)IndexScanKind.Unindexed, ..] and { Length: <= StoreLimits.MaxKeyBytes + 1 }
            or [(byte)IndexScanKind.Stale, ..] and { Length: <= StoreLimits.MaxKeyBytes - IndexKeys.BuildPrefixBytes }))
        {
            throw IndexJson.Invalid("The cursor is not from a verification. Pass the cursor of its previous page.");
        }

        var (kind, build) = ((IndexScanKind)place[0], await LoadReadyAsync(index, cancellationToken));
        var scan = new ScanRequest(NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span), includeValues: false)
        {
            Index = new IndexScan(kind, NameBytes, build.Id, build.Values) { From = place.AsMemory(1) },
        };
        var page = await Router.Service.ScanAsync(scan, Own, cancellationToken);
        var keys = page.Status == ReadStatus.Found ? page.Records.Select(static record => record.Key)
            : throw (page.Status == ReadStatus.NotReached ? CollectionSchema.NotReady(Name, index, IndexPhase.Building) : RecordFailures.Of(page.Status));
        var next = page.Next is { } position ? Base64Url.EncodeToString([place[0], .. position.Span]) : null;
        return kind == IndexScanKind.Unindexed
            ? new(Describe(keys.Select(CollectionName.IdOf), "It lacks an entry."), [], next ?? Base64Url.EncodeToString([(byte)IndexScanKind.Stale]))
            : new([], Describe(keys.Select(static key => IndexEntry.IdOf(key.Bytes)), "It does not have the values of an entry that names it."), next);
    }

    private static ImmutableArray<DocumentProblem> Describe(IEnumerable<ReadOnlyMemory<byte>> ids, string message) =>
        [.. ids.Select(id => new DocumentProblem(Encoding.UTF8.GetString(id.Span), message))];
}
