using System.Runtime.ExceptionServices;
using OrleansStore.Files.Requests;
using OrleansStore.Service;
using OrleansStore.Service.Access;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Finds the buckets with lifecycle rules, and sweeps each once a day and after a change of its settings.</summary>
/// <remarks>Every S3 front does this. Deletes are conditional, so the fronts need no leader, and any of them may be down.</remarks>
internal sealed class LifecycleSweeper(IStoreService store, TimeSpan timeout, SweepLog log)
{
    private const string Name = "s3-lifecycle";

    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan ShortDelay = TimeSpan.FromMinutes(5);

    // The author of a rule had the right to delete all objects of its bucket. The audit log shows these requests under the name of the worker.
    private readonly RequestContext _context = new(timeout, Caller.Root(new AccessCredential(Name, AccessUser.RootName, CredentialKind.S3Key)));
    private readonly HashSet<(DateTime Day, KeyspaceId Keyspace, string Directory, Revision Settings)> _swept = [];

    public void Start(WorkGroup work) => work.Start(Name, new Pacing(ShortDelay, ShortDelay, Interval), async stopping =>
    {
        // A clock that is ahead would delete objects early.
        if (store.Readiness.Reasons.Any(static reason => reason.IsBlocking || reason.Code == ReadinessCodes.ClockOff))
        {
            return ShortDelay;
        }

        await SweepAsync(work.Time.GetUtcNow(), stopping);
        return Interval;
    });

    /// <exception cref="StoreException">A keyspace could not be swept. The others were.</exception>
    public async Task SweepAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        _swept.RemoveWhere(each => each.Day != now.UtcDateTime.Date);
        ExceptionDispatchInfo? first = null;
        foreach (var keyspace in (await store.ExecuteAsync(new ListKeyspacesRequest(), _context, cancellationToken)).Where(static each => !each.IsDeleting))
        {
            try
            {
                await SweepAsync(keyspace, now, cancellationToken);
            }
            catch (StoreException failure)
            {
                first ??= ExceptionDispatchInfo.Capture(failure);
            }
        }

        first?.Throw();
    }

    private async Task SweepAsync(KeyspaceStatus keyspace, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var files = await store.OpenKeyspaceAsync(keyspace.Name, cancellationToken);
        for (var after = ""; after is not null;)
        {
            var page = await files.ExecuteAsync(new ListFilesRequest("") { Delimiter = "/", After = after }, _context, cancellationToken);
            after = page.Next;
            foreach (var directory in page.Prefixes)
            {
                using var marker = await files.ExecuteAsync(new OpenFileRequest(directory), _context, cancellationToken);
                if (marker is not null && LifecycleRule.InForce(marker.Info.Attributes.Headers).Length > 0
                    && (now.UtcDateTime.Date, keyspace.Id, directory, marker.Info.Revision) is var sweep && !_swept.Contains(sweep))
                {
                    await new BucketSweep(files, _context, marker.Info, now, cancellationToken) { Log = log, Keyspace = keyspace.Name }.RunAsync();
                    _swept.Add(sweep);
                }
            }
        }
    }
}
