using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Claims;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>The step that a <see cref="BucketPass"/> repeats.</summary>
internal enum PassKind
{
    Install = 1,
    Build = 2,

    /// <summary>Deletes the records of the first build that awaits it.</summary>
    Purge = 3,
}

/// <summary>Repeats one kind of step in each bucket of a collection until all are done, and follows their splits.</summary>
internal sealed class BucketPass
{
    // The buckets that take a step at a time, unless the steps would compete with the writes of users for a nearby processor.
    private const int Width = 64;

    // The documents of a step. A write that arrives during one waits for it, so they are few for a while after the pass has seen a write.
    private const byte FewDocuments = 24;
    private const byte ManyDocuments = 128;
    private static readonly TimeSpan WriteMemory = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(500);

    // After each large step, the others get as much time as it took, within these limits.
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(20);

    private readonly KeyspaceIndexes _indexes;
    private readonly ReadOnlyMemory<byte> _name;
    private readonly CollectionState _state;
    private readonly ScanRequest _documents;
    private List<Share> _shares;
    private MonotonicTime? _sawWriteAt;

    public BucketPass(KeyspaceIndexes indexes, ReadOnlyMemory<byte> name, CollectionState state, PassKind kind)
    {
        (_indexes, _name, _state, Kind) = (indexes, name, state, kind);
        _documents = new ScanRequest(NamespaceId.Default, CollectionName.DocumentsOf(name.Span));
        _shares = [.. SharesOf(indexes.Routes.Map)];
    }

    public PassKind Kind { get; }

    public ulong Version => _state.Version;

    public UInt128 Purged => _state.Builds.First(static build => build.Phase == IndexPhase.Purging).Id;

    public bool IsDone => _shares.TrueForAll(static share => share.IsDone);

    /// <summary>The documents that a build has visited, as far as this pass has heard.</summary>
    public long Visited => _shares.Sum(static share => share.Report?.Visited ?? 0);

    private bool HasWriters => _indexes.Environment.Now - _sawWriteAt < WriteMemory;

    /// <summary>Returns the first problems of a build. Both halves of a split report the earlier ones.</summary>
    public ImmutableArray<DocumentProblem> ProblemsOf(UInt128 build) => [.. _shares.SelectMany(static share => share.Report?.Progress.Problems ?? [])
        .Where(each => each.Build == build).Select(static each => each.Problem).Distinct().Take(IndexLimits.MaxProblems)];

    /// <summary>Works for one slice of time.</summary>
    /// <param name="isLight">Whether the steps have little to do.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <exception cref="StoreException">A bucket has refused, or has not answered.</exception>
    public async Task ContinueAsync(bool isLight, CancellationToken cancellationToken)
    {
        var environment = _indexes.Environment;
        var isPaced = !isLight && environment.Client.Distance == TimeSpan.Zero;
        for (var end = environment.Now + Slice; !IsDone && environment.Now < end;)
        {
            var (started, next) = (environment.Now, _shares.Where(static share => !share.IsDone).Take(isPaced ? 1 : Width).ToList());
            try
            {
                using var clock = environment.StartClock(KeyspaceIndexes.Background, cancellationToken);
                await Task.WhenAll(next.Select(share => StepAsync(share, _indexes.StepsOf(KeyspaceIndexes.Background, clock))));
            }
            finally
            {
                // Those that have just had their turn go last, so that a bucket that is out of reach does not hold up the others.
                _shares = [.. _shares.Except(next), .. next.SelectMany(share => share.HasSplit ? HeirsOf(share) : [share])];
            }

            if (isPaced && !next[0].IsDone)
            {
                var pause = Math.Clamp((environment.Now - started).Ticks, HasWriters ? MinPause.Ticks : 0, MaxPause.Ticks);
                await Task.Delay(TimeSpan.FromTicks(pause), environment.Time, cancellationToken);
            }
        }
    }

    private static StoreException Outdated() => new(ErrorCode.Unavailable, "A bucket has another version of the schema.", isTransient: true);

    private IEnumerable<Share> SharesOf(PlacementMap map) => ScanRun.BucketsOf(map, _documents).Select(bucket => new Share(map, bucket));

    private IEnumerable<Share> HeirsOf(Share parent) =>
        SharesOf(_indexes.Routes.Map).Where(heir => heir.Bucket.Number % (1u << parent.Map.RangeOf(parent.Bucket).Bits) == parent.Bucket.Number);

    private async Task StepAsync(Share share, StepSender steps)
    {
        var (map, bucket) = (share.Map, share.Bucket);
        try
        {
            share.IsDone = Kind switch
            {
                PassKind.Install => await steps.SendAsync(map, bucket, new IndexStep.Install(_name, CollectionCopy.Of(_state, map.RangeOf(bucket))))
                    is not null ? true : throw Outdated(),
                PassKind.Build => await BuildAsync(share, steps),
                _ => await steps.SendAsync(map, bucket, new IndexStep.Purge(Purged)) is [0],
            };
        }
        catch (BucketSplitException)
        {
            share.HasSplit = true;
        }
    }

    private async Task<bool> BuildAsync(Share share, StepSender steps)
    {
        var step = new IndexStep.Build(_name, Version, steps.Environment.Client.Distance == TimeSpan.Zero && HasWriters ? FewDocuments : ManyDocuments);
        var report = BuildReport.Decode(await steps.SendAsync(share.Map, share.Bucket, step, share.Claims.Tickets) ?? throw Outdated());
        if (share.Report?.Progress.Next.Span.SequenceEqual(report.Progress.Next.Span) != true)
        {
            share.Claims = new() { ListsDuplicates = true };
        }

        _sawWriteAt = share.Report is { } earlier && earlier.Revision != report.Revision ? steps.Environment.Now : _sawWriteAt;
        share.Report = report;
        if (!report.Needs.IsEmpty)
        {
            await share.Claims.AcquireAsync(steps, new NeededClaims(Succeeded: true, report.Needs), isWritten: static _ => false);
        }

        return report.Progress.Next.IsEmpty;
    }

    private sealed class Share(PlacementMap map, BucketId bucket)
    {
        public PlacementMap Map => map;

        public BucketId Bucket => bucket;

        public bool IsDone { get; set; }

        public bool HasSplit { get; set; }

        public BuildReport? Report { get; set; }

        public ClaimRun Claims { get; set; } = new() { ListsDuplicates = true };
    }
}
