using System.Text;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>Brings the buckets of one collection in line with its schema. All that it has achieved is stored, so any process can continue.</summary>
internal sealed class CollectionKeeper(KeyspaceIndexes indexes, ReadOnlyMemory<byte> name)
{
    /// <summary>The number of collections of one bucket that are advanced at a time.</summary>
    public const int MaxAtOnce = 16;

    private static readonly TimeSpan StallAfter = TimeSpan.FromSeconds(10);

    private readonly ScanRequest _documents = new(NamespaceId.Default, CollectionName.DocumentsOf(name.Span));
    private MonotonicTime _progressedAt = indexes.Environment.Now;
    private BucketPass? _pass;

    private static RequestContext Context => KeyspaceIndexes.Background;

    /// <summary>Does the next piece of work, and stores the state that follows from it.</summary>
    /// <returns>Whether more can be done at once.</returns>
    public async Task<bool> AdvanceAsync(CancellationToken cancellationToken)
    {
        var key = IndexKeys.Of(IndexRecord.State, name.Span);
        var state = KeyspaceIndexes.StateOf(await indexes.Reader.ReadAsync(key, ReadConsistency.Linearizable, Context, cancellationToken));
        var (next, hasWorked) = (state, false);
        try
        {
            next = await WorkAsync(state, cancellationToken) with { Stall = null };
            (_progressedAt, hasWorked) = (indexes.Environment.Now, true);
        }
        catch (StoreException obstacle)
        {
            next = indexes.Environment.Now - _progressedAt < StallAfter ? state : state with { Stall = obstacle.Message };
        }

        var failed = next.Builds.FirstOrDefault(static build => build.Phase == IndexPhase.Failed)?.Name;
        indexes.Environment.Indexes.Report(this, new IndexTrouble(indexes.Routes.Name, Encoding.UTF8.GetString(name.Span), failed, next.Stall));
        if (next != state)
        {
            using var clock = indexes.Environment.StartClock(Context, cancellationToken);
            await indexes.StepsOf(Context, clock).SendAsync([key], static own => own, _ => new IndexStep.Update(name, state.Version, next));
        }

        return hasWorked && !next.IsSettled;
    }

    private static bool Has(CollectionState state, IndexPhase phase) => state.Builds.Any(build => build.Phase == phase);

    // An index that is being replaced keeps refusing duplicates until its successor has all values.
    private static bool CanEnd(CollectionState state, IndexBuild build) =>
        build.Phase == IndexPhase.Retiring && !state.Builds.Any(other => other.Phase == IndexPhase.Building && other.Name == build.Name);

    private async Task<CollectionState> WorkAsync(CollectionState state, CancellationToken cancellationToken) =>
        state.Installed < state.Version ? await InstallAsync(state, cancellationToken)
        : state.Builds.Any(build => CanEnd(state, build)) ? state.Advance(build => CanEnd(state, build) ? build with { Phase = IndexPhase.Purging } : build)
        : Has(state, IndexPhase.Building) ? await BuildAsync(state, cancellationToken)
        : state.HasClientFormat ? await EndClientFormatAsync(state, cancellationToken)
        : state.HasClientRecords ? await DeleteClientRecordsAsync(state, cancellationToken)
        : Has(state, IndexPhase.Purging) ? await PurgeAsync(state, cancellationToken)
        : state;

    private async Task<CollectionState> InstallAsync(CollectionState state, CancellationToken cancellationToken)
    {
        var pass = PassOf(state, PassKind.Install);
        await pass.ContinueAsync(isLight: true, cancellationToken);
        return pass.IsDone ? state with { Installed = state.Version, Progress = (0, await CountAsync(state, cancellationToken)) } : state;
    }

    private async Task<long> CountAsync(CollectionState state, CancellationToken cancellationToken) => !Has(state, IndexPhase.Building) ? 0
        : await indexes.Scanner.ScanAsync(_documents.ToCount(), Context, cancellationToken) is var reply && reply.Status == ReadStatus.Found
            ? reply.Totals!.Value.Count
            : throw RecordFailures.Of(reply.Status);

    private async Task<CollectionState> BuildAsync(CollectionState state, CancellationToken cancellationToken)
    {
        var pass = PassOf(state, PassKind.Build);
        await pass.ContinueAsync(isLight: state.Progress.Total < IndexLimits.SmallCollection, cancellationToken);
        return !pass.IsDone
            ? state with { Progress = (Math.Max(state.Progress.Visited, pass.Visited), Math.Max(state.Progress.Total, pass.Visited)) }
            : state.Advance(build => build.Phase != IndexPhase.Building ? build : pass.ProblemsOf(build.Id) switch
            {
                [] => build with { Phase = IndexPhase.Ready, IsReplacement = false },
                var problems => build with { Phase = IndexPhase.Failed, IsReplacement = false, Problems = problems },
            });
    }

    private async Task<CollectionState> PurgeAsync(CollectionState state, CancellationToken cancellationToken)
    {
        var pass = PassOf(state, PassKind.Purge);
        await pass.ContinueAsync(isLight: false, cancellationToken);
        return pass.IsDone ? state.Advance(build => build.Id == pass.Purged ? null : build) : state;
    }

    private BucketPass PassOf(CollectionState state, PassKind kind) =>
        _pass = _pass is { } pass && (pass.Version, pass.Kind) == (state.Version, kind) ? pass : new BucketPass(indexes, name, state, kind);

    /// <summary>Rewrites the schema in the format that clients of release 0.8 refuse. Its bucket then changes the state.</summary>
    private async Task<CollectionState> EndClientFormatAsync(CollectionState state, CancellationToken cancellationToken)
    {
        var key = CollectionName.SchemaOf(name.Span);
        var record = KeyspaceIndexes.RecordOf(await indexes.Reader.ReadAsync(key, ReadConsistency.Linearizable, Context, cancellationToken));

        // The schema may have changed since the state was read, and have an index that is not built yet.
        if (record is not null && CollectionSchema.Parse(record.Value) is { IsAdopted: true } schema
            && schema.Encode() is var value && value.AsSpan().SequenceEqual(state.ToSchema().Encode()))
        {
            var write = Transaction.Of(Operation.Put(key, value, record.ContentType, Expiry.Permanent), Guard.RevisionIn(key, record.ModifyRevision));
            using var clock = indexes.Environment.StartClock(Context, cancellationToken);
            var (_, result) = await indexes.Writer.WriteAsync(new PendingWrite(write, indexes.Routes.ToLeader(key), Context, clock), default);
            return result.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed ? state : throw RecordFailures.Of(result.Status);
        }

        return state;
    }

    private async Task<CollectionState> DeleteClientRecordsAsync(CollectionState state, CancellationToken cancellationToken)
    {
        foreach (var rest in (string[])["/@index/", "/@build"])
        {
            var deletion = new PrefixDeletion(NamespaceId.Default, (byte[])[.. name.Span, .. Encoding.ASCII.GetBytes(rest)]);
            var result = await indexes.Deleter.DeleteAsync(deletion, Context, cancellationToken);
            if (result is not { Status: WriteStatus.Applied, Next: null })
            {
                return result is { Count: > 0 } or { Status: WriteStatus.Applied } ? state : throw RecordFailures.Of(result.Status);
            }
        }

        return state with { HasClientRecords = false };
    }
}
