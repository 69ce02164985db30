using System.Buffers.Text;
using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Indexes;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Compares a part of a ready index with the documents. Each bucket compares at one instant, so concurrent writes cause no differences.</summary>
/// <remarks>The pages visit the documents, the entries, and the claims of a unique index. A cursor is the kind of the scan, followed by its position.</remarks>
internal sealed class VerifyIndexRequest(string name, string index, string? cursor) : CollectionRequestBase<IndexDifferences>(name)
{
    public override string AuditName => "verify-index";

    public override void RequireAccess(AccessCheck access) => access.Records(StoreAction.Scan, NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span));

    protected override async ValueTask<IndexDifferences> RunAsync(CancellationToken cancellationToken)
    {
        byte[] place = cursor is null ? [(byte)IndexScanKind.Unindexed] : Base64Url.IsValid(cursor) ? Base64Url.DecodeFromChars(cursor) : [];
        if (place is not ([(byte)IndexScanKind.Unindexed, ..] and { Length: <= StoreLimits.MaxKeyBytes + 1 }
            or [(byte)IndexScanKind.Stale or (byte)IndexScanKind.Documents, ..] and { Length: <= StoreLimits.MaxKeyBytes - IndexKeys.BuildPrefixBytes }))
        {
            throw IndexJson.Invalid("The cursor is not from a verification. Pass the cursor of its previous page.");
        }

        var kind = (IndexScanKind)place[0];
        var build = (await LoadReadyAsync(index, ReadConsistency.Linearizable, cancellationToken)).Build;
        var scan = new ScanRequest(NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span), includeValues: kind == IndexScanKind.Documents)
        {
            Index = new IndexScan(kind, NameBytes, build.Id, build.Values) { From = place.AsMemory(1) },
        };
        var page = await Router.Service.ScanAsync(scan, Own, cancellationToken);
        if (page.Status != ReadStatus.Found)
        {
            throw page.Status == ReadStatus.NotReached ? CollectionSchema.NotReady(Name, index, IndexPhase.Building) : RecordFailures.Of(page.Status);
        }

        var next = page.Next is { } position ? Base64Url.EncodeToString([place[0], .. position.Span]) : null;
        switch (kind)
        {
            case IndexScanKind.Unindexed:
                return new(Describe(page.Records, "It lacks an entry."), [], next ?? StartOf(IndexScanKind.Stale));
            case IndexScanKind.Stale:
                var stale = Describe(LookupRequest.DocumentsOf(NameBytes, page.Records), "It does not have the values of an entry that names it.");
                return new([], stale, next ?? (build.Values.Definition.IsUnique ? StartOf(IndexScanKind.Documents) : null));
            default:
                var unclaimed = await FindUnclaimedAsync(build, LookupRequest.DocumentsOf(NameBytes, page.Records), cancellationToken);
                return new(Describe(unclaimed, "The claim of its unique value does not list it."), [], next);
        }
    }

    private static string StartOf(IndexScanKind kind) => Base64Url.EncodeToString([(byte)kind]);

    private static ImmutableArray<DocumentProblem> Describe(IEnumerable<StoreRecord> documents, string message) =>
        [.. documents.Select(document => new DocumentProblem(DocumentIds.Of(document.Key), message))];

    /// <summary>Returns the documents that a claim did not list while they stayed unchanged.</summary>
    private async Task<List<StoreRecord>> FindUnclaimedAsync(IndexBuild build, ImmutableArray<StoreRecord> documents, CancellationToken cancellationToken)
    {
        using var clock = Router.Environment.StartClock(Own, cancellationToken);
        var entries = documents.SelectMany(document => build.Values.Of(document.Value).Where(values => build.Values.IsExclusive(values))
            .Select(values => IndexEntry.Of(document.Key, build.Id, values)));
        var unlisted = (await Router.Indexes.StepsOf(Own, clock).FindUnlistedAsync(entries)).Select(static entry => entry.Document).ToHashSet();
        List<StoreRecord> found = [];
        foreach (var document in documents.Where(document => unlisted.Contains(document.Key)))
        {
            var present = KeyspaceIndexes.RecordOf(await Router.Service.ReadAsync(document.Key, ReadConsistency.Linearizable, Own, cancellationToken));
            if (present?.ModifyRevision == document.ModifyRevision)
            {
                found.Add(document);
            }
        }

        return found;
    }
}
