using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Xml;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Deletes the expired objects and uploads of one bucket. It stops if the settings in the bucket's marker change.</summary>
internal sealed class BucketSweep(IStoreService store, RequestContext context, StoreFileInfo marker, DateTimeOffset now, CancellationToken cancellationToken)
{
    private const int ParallelDeletes = 32;

    private bool _isCurrent = true;

    public async Task RunAsync()
    {
        var rules = LifecycleRule.ReadAll(ConfigurationXml.Parse(marker.Attributes.Headers[BucketSettings.Lifecycle]));
        foreach (var rule in rules.Where(static each => each.IsEnabled))
        {
            await DeleteObjectsAsync(rule);
            await AbortUploadsAsync(rule);
        }
    }

    private async Task DeleteObjectsAsync(LifecycleRule rule)
    {
        // The first page begins after the marker, which must stay.
        for (var after = rule.EndsObjects ? marker.Path : null; after is not null && _isCurrent;)
        {
            var page = await ExecuteAsync(new ListFilesRequest(marker.Path + rule.Prefix) { After = after });
            await RemoveAsync(page.Items.Where(file => rule.HasExpired(file, now))
                .Select(static file => new DeleteFileRequest(file.Path, new() { RevisionIn = [file.Revision] })));
            after = page.Next;
        }
    }

    private async Task AbortUploadsAsync(LifecycleRule rule)
    {
        for (var (after, hasMore) = (("", ""), rule.EndsUploads); hasMore && _isCurrent;)
        {
            (var uploads, hasMore) = await ExecuteAsync(new ListUploadsRequest(marker.Path + rule.Prefix) { After = after });
            await RemoveAsync(uploads.Where(upload => rule.HasExpired(upload, now)).Select(static upload => new AbortUploadRequest(new UploadName(upload.Id))));
            after = hasMore ? (uploads[^1].Path, uploads[^1].Id) : after;
        }
    }

    private async Task RemoveAsync<TResult>(IEnumerable<StoreRequest<TResult>> removals)
    {
        foreach (var batch in removals.Chunk(ParallelDeletes))
        {
            using var present = await ExecuteAsync(new OpenFileRequest(marker.Path));
            _isCurrent = present?.Info.Revision == marker.Revision;
            if (!_isCurrent)
            {
                return;
            }

            await Task.WhenAll(batch.Select(RemoveOneAsync));
        }
    }

    private async Task RemoveOneAsync<TResult>(StoreRequest<TResult> removal)
    {
        try
        {
            await ExecuteAsync(removal);
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.PreconditionFailed or ErrorCode.NotFound or ErrorCode.UploadNotFound)
        {
            // A client has changed it since the list was read, or another front has removed it.
        }
    }

    private ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request) => store.ExecuteAsync(request, context, cancellationToken);
}
