using OrleansStore.Buckets.Indexes;
using OrleansStore.Embedded.Testing;
using OrleansStore.Indexes;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Simulation.Workloads.Indexes;

/// <summary>Compares all records of indexes in a quiet store with those that its documents call for.</summary>
internal sealed class IndexAudit(VirtualCluster cluster, int through, ReadConsistency consistency)
{
    /// <summary>Returns the first difference, or the work that is left; null if there is neither.</summary>
    public string? FindDifference()
    {
        var documents = List(NamespaceId.Default, SimDocument.Prefix).ToDictionary(static record => record.Key, SimDocument.Of);
        if (List(NamespaceId.Indexes, "h") is not [var stored] || List(NamespaceId.Indexes, "t").Count + List(NamespaceId.Indexes, "w").Count > 0)
        {
            return "tasks are left";
        }

        var builds = CollectionState.Decode(stored.Value).Builds.Where(static build => build.Phase != IndexPhase.Dropped).ToList();
        var expected = (
            from build in builds
            from document in documents
            from values in document.Value.ValuesIn(build.Values.Definition)
            select (Build: build.Id, Values: values, Document: document.Key, IsClaimed: build.Values.Definition.IsUnique && values[0] != 1)).ToList();
        var name = CollectionName.Encode(SimDocument.Collection);
        var entries = List(NamespaceId.Indexes, "e").Select(record => new IndexEntry(name, record.Key))
            .Select(static entry => $"{entry.Build} {SimDocument.TextOf(entry.Values)} {entry.Document}");
        var claims = List(NamespaceId.Indexes, "c").SelectMany(static record => Claimant
            .DecodeClaim(record.Value, static id => IndexEntry.Of(SimDocument.KeyOf(SimDocument.TextOf(id)), 0, [0]))
            .Select(claimant => $"{record.Key} {claimant.Entry.Document}"));
        var owners = expected.Where(static each => each.IsClaimed)
            .Select(each => (ClaimId.Of(name, each.Build, [.. each.Values.Select(static character => (byte)character)]).Key, each.Document)).ToList();
        return builds.Find(static build => build.Phase != IndexPhase.Ready) is { } other ? $"the index {other.Name} is {other.Phase}"
            : owners.GroupBy(static each => each.Key).FirstOrDefault(static same => same.Count() > 1) is { } shared
                ? $"{string.Join(" and ", shared.Select(static each => each.Document))} have the same unique value"
            : Compare("entry", entries, expected.Select(static each => $"{each.Build} {each.Values} {each.Document}"))
                ?? Compare("claim", claims, owners.Select(static each => $"{each.Key} {each.Document}"));
    }

    private static string? Compare(string kind, IEnumerable<string> stored, IEnumerable<string> expected) =>
        stored.Except(expected).Select(each => $"the {kind} {each} is stale")
            .Concat(expected.Except(stored).Select(each => $"the {kind} {each} is missing")).FirstOrDefault();

    private List<StoreRecord> List(NamespaceId space, string prefix)
    {
        List<StoreRecord> records = [];
        for (ReadOnlyMemory<byte>? next = ReadOnlyMemory<byte>.Empty; next is { } start;)
        {
            var scan = new ScanRequest(space, StoreKey.FromText(prefix).Bytes, start, limit: ScanRequest.MaxLimit, consistency: consistency);
            var page = cluster.Run(through, async () => await (await ((IStoreService)cluster[through].Store).OpenKeyspaceAsync(SimDocument.Keyspace, default))
                .ExecuteAsync(new ScanPageRequest(scan), new RequestContext(TimeSpan.FromSeconds(10), InternalPrincipal.Store), CancellationToken.None));
            records.AddRange(page.Status == ReadStatus.Found ? page.Records : throw new StoreException(ErrorCode.Unavailable, $"{page.Status}", true));
            next = page.Next;
        }

        return records;
    }
}
