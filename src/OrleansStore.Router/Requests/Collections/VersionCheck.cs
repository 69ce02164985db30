using System.Globalization;
using System.Text.Json;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Indexes;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Looks for a document whose version is incompatible with a reader. Its entries need not have the values that the reader sees.</summary>
/// <param name="name">The name of the collection.</param>
/// <param name="build">The build of its <see cref="DocumentVersion.Index"/>.</param>
/// <param name="reader">The version of the reader.</param>
/// <param name="findLastAsync">Reads the last document of a scan. It returns null if a bucket no longer serves the build.</param>
internal sealed class VersionCheck(string name, IndexBuild build, DocumentVersion reader, Func<IndexScan, Task<ScanReply?>> findLastAsync)
{
    /// <returns>False if a bucket no longer serves the build.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.PreconditionFailed"/>: there is such a document.</exception>
    public async Task<bool> TryRunAsync()
    {
        // A version is compatible with no older one than its predecessor is, so the newest document decides for all newer ones.
        var newer = CheckLastAsync(new() { GreaterThan = JsonOf(reader.Number) });
        var older = reader.CompatibleWith > 1 ? CheckLastAsync(new() { LessThan = JsonOf(reader.CompatibleWith) }) : newer;
        return !(await Task.WhenAll(newer, older)).Contains(false);
    }

    private static JsonElement JsonOf(int number) => JsonElement.Parse(number.ToString(CultureInfo.InvariantCulture));

    private async Task<bool> CheckLastAsync(ValueCondition versions)
    {
        var collection = CollectionName.Encode(name);
        var range = new ConditionEncoder(DocumentVersion.Index.Members[0]).RangeOf(versions, IndexLimits.MaxValueBytes);
        var page = await findLastAsync(new IndexScan(IndexScanKind.Documents, collection, build.Id, build.Values) { Ranges = [range] });
        reader.RequireCompatible(LookupRequest.DocumentsOf(collection, page?.Records ?? []));
        return page is not null;
    }
}
