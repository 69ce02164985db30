using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.S3.Tags;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Deletes the expired objects, versions and uploads of one bucket. It stops if the settings in the bucket's marker change.</summary>
internal sealed class BucketSweep(SweepCalls calls, StoreFileInfo marker, DateTimeOffset now)
{
    private const int ParallelDeletes = 32;

    private bool _isCurrent = true;

    public required SweepLog Log { get; init; }

    public required string Keyspace { get; init; }

    public async Task RunAsync()
    {
        var isVersioned = await calls.ExecuteAsync(new GetVersionRuleRequest(marker.Path)) is not null;
        foreach (var rule in LifecycleRule.InForce(marker.Attributes.Headers))
        {
            // The versions come first, so that an object that expires now stays an old version until the next sweep.
            await (isVersioned && rule.EndsVersions ? DeleteVersionsAsync(rule) : Task.CompletedTask);
            await DeleteObjectsAsync(rule);
            await AbortUploadsAsync(rule);
        }
    }

    private static void RequireUnchanged(StoreFileInfo listed, StoreFileInfo present)
    {
        if (present.Version != listed.Version || TagSet.Of(present).Format() != TagSet.Of(listed).Format())
        {
            throw FileTerms.Unmet();
        }
    }

    private async Task DeleteObjectsAsync(LifecycleRule rule)
    {
        // The first page begins after the marker, which must stay.
        for (var after = rule.EndsObjects ? marker.Path : null; after is not null && _isCurrent;)
        {
            var page = await calls.ExecuteAsync(new ListFilesRequest(marker.Path + rule.Prefix) { After = after });
            await RemoveAsync(rule, "objects", page.Items.Where(file => rule.HasExpired(file, now)).Select(static file =>
                new Removal<FileWriteResult>(file.Path, file.Size, new DeleteFileRequest(file.Path, new() { RevisionIn = [file.Revision] }))));
            after = page.Next;
        }
    }

    private async Task DeleteVersionsAsync(LifecycleRule rule)
    {
        var selector = new ExpiredVersions(rule, now);
        for (var after = marker.Path; after is not null && _isCurrent;)
        {
            var page = await calls.ExecuteAsync(new ListFilesRequest(marker.Path + rule.Prefix) { After = after, HasVersions = true });
            await RemoveAsync(rule, "versions", selector.Select(page).Select(static listed => new Removal<FileWriteResult>(
                listed.Path, listed.Size, new DeleteVersionRequest(listed.Path, listed.Version.Number, present => RequireUnchanged(listed, present)))));
            after = page.Next;
        }
    }

    private async Task AbortUploadsAsync(LifecycleRule rule)
    {
        for (var (after, hasMore) = (("", ""), rule.EndsUploads); hasMore && _isCurrent;)
        {
            (var uploads, hasMore) = await calls.ExecuteAsync(new ListUploadsRequest(marker.Path + rule.Prefix) { After = after });
            await RemoveAsync(rule, "uploads", uploads.Where(upload => rule.HasExpired(upload, now))
                .Select(static upload => new Removal<bool>(upload.Path, Bytes: 0, new AbortUploadRequest(new UploadName(upload.Id)))));
            after = hasMore ? (uploads[^1].Path, uploads[^1].Id) : after;
        }
    }

    private async Task RemoveAsync<TResult>(LifecycleRule rule, string kind, IEnumerable<Removal<TResult>> removals)
    {
        List<(Removal<TResult> Removal, Task<bool> Outcome)> started = [];
        try
        {
            foreach (var batch in removals.Chunk(ParallelDeletes))
            {
                using var present = await calls.ExecuteAsync(new OpenFileRequest(marker.Path));
                _isCurrent = present?.Info.Revision == marker.Revision;
                if (!_isCurrent)
                {
                    return;
                }

                started.AddRange(batch.Select(each => (each, TryRemoveAsync(each.Request))));
                await Task.WhenAll(started.TakeLast(batch.Length).Select(static each => each.Outcome));
            }
        }
        finally
        {
            var removed = started.Where(static each => each.Outcome is { IsCompletedSuccessfully: true, Result: true });
            Log.Add(Keyspace, rule, kind, [.. removed.Select(static each => (each.Removal.Path, each.Removal.Bytes))]);
        }
    }

    private async Task<bool> TryRemoveAsync<TResult>(StoreRequest<TResult> removal)
    {
        try
        {
            await calls.ExecuteAsync(removal);
            return true;
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.PreconditionFailed or ErrorCode.NotFound or ErrorCode.UploadNotFound
            || (refusal.Code == ErrorCode.Forbidden && removal is DeleteVersionRequest))
        {
            // A client has changed it since the list was read, another front has removed it, or object lock protects it.
            return false;
        }
    }

    private sealed record Removal<TResult>(string Path, long Bytes, StoreRequest<TResult> Request);
}
