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
internal sealed class LifecycleSweeper(IStoreService store, TimeSpan timeout, SweepLog log, TimeProvider time)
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
        var keyspaces = await store.ExecuteAsync(new ListKeyspacesRequest(), _context, cancellationToken);
        await SweepEachAsync(keyspaces.Where(static each => !each.IsDeleting).ToAsyncEnumerable(), async keyspace =>
        {
            var calls = new SweepCalls(await store.OpenKeyspaceAsync(keyspace.Name, cancellationToken), _context, time, cancellationToken);
            await SweepEachAsync(ListDirectoriesAsync(calls), directory => SweepBucketAsync(calls, keyspace, directory, now));
        });
    }

    /// <summary>Sweeps all keyspaces or buckets, even if some fail, and then throws the first failure.</summary>
    private static async Task SweepEachAsync<T>(IAsyncEnumerable<T> parts, Func<T, Task> sweep)
    {
        ExceptionDispatchInfo? first = null;
        await foreach (var part in parts)
        {
            try
            {
                await sweep(part);
            }
            catch (StoreException failure)
            {
                first ??= ExceptionDispatchInfo.Capture(failure);
            }
        }

        first?.Throw();
    }

    private static async IAsyncEnumerable<string> ListDirectoriesAsync(SweepCalls calls)
    {
        for (var after = ""; after is not null;)
        {
            var page = await calls.ExecuteAsync(new ListFilesRequest("") { Delimiter = "/", After = after });
            after = page.Next;
            foreach (var directory in page.Prefixes)
            {
                yield return directory;
            }
        }
    }

    private async Task SweepBucketAsync(SweepCalls calls, KeyspaceStatus keyspace, string directory, DateTimeOffset now)
    {
        using var marker = await calls.ExecuteAsync(new OpenFileRequest(directory));
        if (marker is not null && LifecycleRule.InForce(marker.Info.Attributes.Headers).Length > 0
            && (now.UtcDateTime.Date, keyspace.Id, directory, marker.Info.Revision) is var sweep && !_swept.Contains(sweep))
        {
            await new BucketSweep(calls, marker.Info, now) { Log = log, Keyspace = keyspace.Name }.RunAsync();
            _swept.Add(sweep);
        }
    }
}
