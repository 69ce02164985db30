using System.Collections.Immutable;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using Attempt = OrleansStore.Files.Transfer.CopyAttempts.Attempt;

namespace OrleansStore.Files.Transfer;

/// <summary>Stores one block on enough disks, from the silo that has it in memory.</summary>
/// <remarks>
/// The silo writes its own disks, and sends the block once to a chain of the others. If a copy fails, or the write takes too long, it sends the block directly
/// under a new copy id. A copy that broke off is never continued. A small block goes to each distant datacenter directly, without waiting for credit.
/// <para>Disks change places in the chain at random, because a slow one in the middle looks like a slow chain. A chain through two distant datacenters takes
/// three round trips, so there a small block is sent directly, and an upload stores several blocks at once. Neither helps if bandwidth or memory is the limit,
/// so a slow or refused write turns both off for a minute.</para>
/// </remarks>
internal sealed class BlockReplication
{
    private const int MaxAttemptsPerDisk = 5;
    private const long MaxBacklogBytes = 16 << 20;

    // The blocks of an upload queue for credit, so on a long line even a healthy copy can be several round trips behind another.
    private const int GraceRoundTrips = 4;

    // The write waits a moment for the copies that it does not need, because naming them later costs a second command.
    private static readonly TimeSpan MinGrace = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxGrace = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMinutes(2);

    private readonly TransferContext _context;
    private readonly EncodedBlock _block;
    private readonly BlockHome _home;
    private readonly WallTime _deadline;
    private readonly WritePolicy _policy;
    private readonly CopyPlacer _placer;
    private readonly CopyAttempts _attempts;
    private readonly List<ChainWriter> _chains = [];
    private long _began;
    private bool _isHedging;

    public BlockReplication(TransferContext context, EncodedBlock block, BlockHome home, WallTime deadline)
    {
        (_context, _block, _home, _deadline) = (context, block, home, deadline);
        var (environment, topology) = (context.Environment, context.Environment.Topology.Current);
        var backlog = Math.Min(MaxBacklogBytes, context.Pool.CapacityBytesOf(PoolShare.Hop) / 2);
        _policy = WritePolicy.Of(topology, home.Keyspace);
        _placer = new CopyPlacer(_policy, topology, environment.Local.Datacenter, context.Pace, environment.Random, backlog);
        _attempts = new CopyAttempts(context.Time);
    }

    private TimeSpan Elapsed => _context.Time.GetElapsedTime(_began);

    /// <summary>As <see cref="IBlockDraft.StoreAsync"/>. The caller keeps the block until this method has returned.</summary>
    public async ValueTask<StoredBlock> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            _began = _context.Time.GetTimestamp();
            await WaitForEnoughAsync(cancellationToken);
            var graceEnd = Elapsed + TimeSpan.FromTicks(Math.Clamp(Elapsed.Ticks * 3 / 2, MinGrace.Ticks, FindMaxGrace().Ticks));
            await WaitForRestAsync(graceEnd, cancellationToken);
            return Complete(graceEnd);
        }
        catch
        {
            _chains.ForEach(static chain => chain.Drop("is no longer needed"));
            _context.Tasks.Run("block-replication", () => DropUnnamedAsync(named: []));
            throw;
        }
        finally
        {
            if (_isHedging)
            {
                _context.EndHedge();
            }
        }
    }

    private static List<DiskReport> DisksOf(IEnumerable<Attempt> attempts) => [.. attempts.Select(static each => each.Disk).DistinctBy(static disk => disk.Id)];

    private static List<DiskReport> LiveDisks(ImmutableArray<Attempt> attempts) => DisksOf(attempts.Where(static each => each.Failure is null));

    private static List<DiskReport> SyncedDisks(ImmutableArray<Attempt> attempts) => DisksOf(attempts.Where(static each => each.IsSynced));

    private static ImmutableArray<BlockCopy> SyncedCopies(ImmutableArray<Attempt> attempts) =>
        [.. attempts.Where(static each => each.IsSynced).Select(static each => each.Copy).DistinctBy(static copy => copy.Disk)];

    /// <summary>Lists the disks that are getting a copy and have none yet.</summary>
    private static List<DiskId> UnfinishedDisks(ImmutableArray<Attempt> attempts) =>
        [.. LiveDisks(attempts).Select(static disk => disk.Id).Except(SyncedDisks(attempts).Select(static disk => disk.Id))];

    private async ValueTask WaitForEnoughAsync(CancellationToken cancellationToken)
    {
        var hedgeAt = ChainWriter.StallTimeout;
        while (true)
        {
            var (next, attempts) = (_attempts.Changed.Next, _attempts.All);
            if (_placer.IsEnough(SyncedDisks(attempts)))
            {
                return;
            }

            if (attempts.IsEmpty || LiveDisks(attempts).Count < _policy.Copies || !_placer.IsEnough(LiveDisks(attempts)))
            {
                await AddCopiesAsync(cancellationToken);
            }

            if (Elapsed >= WriteTimeout)
            {
                throw WriteFailure.Describe(_context, _policy, _attempts.All, _block.Shape);
            }

            if (Elapsed >= hedgeAt && (_isHedging || (_isHedging = _context.TryBeginHedge())))
            {
                hedgeAt = Elapsed + ChainWriter.StallTimeout;
                Hedge();
            }

            await _attempts.Changed.WaitAsync(next, ChainWriter.StallTimeout / 8, cancellationToken);
        }
    }

    private async ValueTask AddCopiesAsync(CancellationToken cancellationToken)
    {
        var (isFirst, isEnough) = (_attempts.All.IsEmpty, false);
        List<DiskReport> added = [];
        await _context.Neighbors.WaitAsync(Plan, wantsAll: isFirst, cancellationToken);
        if (!isEnough)
        {
            throw WriteFailure.Describe(_context, _policy, _attempts.All, _block.Shape);
        }

        _began = isFirst ? _context.Time.GetTimestamp() : _began;
        Start(added, isFirst);

        bool Plan()
        {
            var attempts = _attempts.All;
            var live = LiveDisks(attempts);
            added = _placer.Choose(live, ListCandidates(attempts), wantsAll: true);
            return isEnough = _placer.IsEnough([.. live, .. added]);
        }
    }

    /// <summary>Works around the disks that are too slow. Those behind them in the chain get the block directly, and so do other disks if necessary.</summary>
    private void Hedge()
    {
        var attempts = _attempts.All;
        var stalled = attempts.Where(static each => each is { IsPending: true, IsDirect: true }).Select(static each => each.Disk.Id).ToList();
        var added = _placer.Choose(SyncedDisks(attempts), ListCandidates(attempts).FindAll(disk => !stalled.Contains(disk.Id)), wantsAll: false);
        stalled.ForEach(_context.Pace.NoteLate);
        _context.Pace.NoteCongestion();
        Start(added, isFirst: false);
    }

    private TimeSpan FindMaxGrace() => SyncedDisks(_attempts.All)
        .Where(disk => _context.Environment.IsDistant(disk.Owner))
        .Select(disk => GraceRoundTrips * _context.Environment.Network.RoundTripTo(disk.Owner))
        .Append(MaxGrace)
        .Max();

    private async ValueTask WaitForRestAsync(TimeSpan graceEnd, CancellationToken cancellationToken)
    {
        while (Elapsed < graceEnd)
        {
            var (next, attempts) = (_attempts.Changed.Next, _attempts.All);
            if (attempts.Any(static each => each.Failure is not null))
            {
                Start(_placer.Choose(LiveDisks(attempts), ListCandidates(attempts), wantsAll: true), isFirst: false);
            }

            if (UnfinishedDisks(_attempts.All).TrueForAll(_context.Pace.IsSlow))
            {
                return;
            }

            await _attempts.Changed.WaitAsync(next, graceEnd - Elapsed, cancellationToken);
        }
    }

    private List<DiskReport> ListCandidates(ImmutableArray<Attempt> attempts) =>
    [
        .. _context.Directory.Routes.Select(static route => route.Report).Where(disk =>
            disk.AcceptsCopies && disk.FreeBytes >= _block.Shape.MaxEncodedBytes
            && attempts.Count(each => each.Disk.Id == disk.Id && each.IsDirect) < MaxAttemptsPerDisk
            && !attempts.Any(each => each.Disk.Id == disk.Id && each.Failure?.Code == ErrorCode.DiskFull)),
    ];

    private void Start(List<DiskReport> disks, bool isFirst)
    {
        _context.Metrics.Resent.Add(isFirst ? 0 : disks.Count);
        var local = disks.FindAll(disk => _context.Directory.Find(disk.Id)?.Local is not null);
        var remote = disks.Except(local).OrderBy(disk => _context.Pace.IsSlow(disk.Id)).ThenBy(BlurredDistanceOf).ToArray();
        var isEager = isFirst && _block.Shape.FrameCount - 1 <= DiskRequest.MaxEagerFrames && _context.IsLimitedByDistance(remote);
        var chains = isEager
            ? remote.GroupBy(static disk => disk.Datacenter).Select(static datacenter => datacenter.ToArray())
            : remote.Chunk(isFirst ? DiskRequest.MaxCopies : 1);
        foreach (var chain in chains.Concat(local.Chunk(1)))
        {
            StartChain(chain, isEager);
        }
    }

    // Disks at a similar distance change places. Only a disk that comes last can be seen to be slow, because it delays all that follow it.
    private double BlurredDistanceOf(DiskReport disk) => disk.Datacenter == _context.Environment.Local.Datacenter
        ? 0
        : (_context.Environment.Network.RoundTripTo(disk.Owner).TotalMilliseconds + 5) * (100 + _context.Environment.Random.Next(50));

    private void StartChain(DiskReport[] disks, bool isEager)
    {
        ImmutableArray<BlockCopy> copies =
            [.. disks.Select(disk => new BlockCopy(disk.Datacenter, disk.Id, new CopyId(_context.Environment.Random.NextUInt64(), _deadline)))];
        for (var i = 0; i < disks.Length; i++)
        {
            _attempts.Add(new Attempt(disks[i], copies[i], IsDirect: i == 0));
        }

        var route = _context.Directory.Find(disks[0].Id);
        if (route is { Local: { } disk } && copies is [var only])
        {
            _block.Retain();
            _context.Tasks.Run("block-replication", () => StoreLocallyAsync(disk, only));
        }
        else if (route is { Channel: { } channel })
        {
            var frames = _block.Frames.Span;
            var request = new DiskRequest(DiskRequestKind.Write, _home, _block.Shape, copies)
            {
                Rest = frames[0].Bytes,
                FrameCount = isEager ? frames.Length - 1 : 0,
            };
            var chain = new ChainWriter(channel, request, OnRemoteCopyEnded);
            foreach (var frame in frames[1..])
            {
                chain.Send(frame);
            }

            _chains.Add(chain);
            _context.Tasks.Run("block-replication", chain.RunAsync);
        }
        else
        {
            var failure = new StoreException(ErrorCode.Unavailable, $"Disk {disks[0].Id} cannot be reached.", isTransient: true);
            copies.ToList().ForEach(copy => _attempts.End(copy, failure));
        }
    }

    private void OnRemoteCopyEnded(BlockCopy copy, StoreException? failure)
    {
        if (failure?.Code == ErrorCode.Throttled)
        {
            _context.Pace.NoteCongestion();
        }

        _attempts.End(copy, failure);
    }

    private async Task StoreLocallyAsync(IDisk disk, BlockCopy copy)
    {
        StoreException? failure = new(ErrorCode.Unavailable, $"Disk {disk.Id} did not finish the copy.", isTransient: true);
        try
        {
            await disk.StoreAsync(new CopyName(_home, copy.Id), _block, _context.Tasks.Stopping);
            failure = null;
        }
        catch (StoreException reason)
        {
            failure = reason;
        }
        finally
        {
            _block.Dispose();
            _attempts.End(copy, failure);
        }
    }

    private StoredBlock Complete(TimeSpan graceEnd)
    {
        var attempts = _attempts.All;
        var (named, late) = (SyncedCopies(attempts), UnfinishedDisks(attempts));
        _context.Metrics.Written.Add(_block.Shape.Length);
        _chains.ForEach(static chain => chain.MakeOptional());
        named.ToList().ForEach(copy => _context.Pace.NoteTimely(copy.Disk));
        late.ForEach(_context.Pace.NoteLate);
        late.ForEach(disk => _context.Pace.AddBacklog(disk, _block.EncodedBytes));
        var lateCopies = new TaskCompletionSource<ImmutableArray<BlockCopy>>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (attempts.Length > named.Length)
        {
            _context.Tasks.Run("block-replication", () => FollowLateAsync(named, late, graceEnd, lateCopies));
        }
        else
        {
            _context.Metrics.Incomplete.Add(named.Length < _policy.Copies ? 1 : 0);
        }

        return new StoredBlock(_block.ToRecord(named), late.Count > 0 ? lateCopies.Task : null);
    }

    private async Task FollowLateAsync(
        ImmutableArray<BlockCopy> named, List<DiskId> late, TimeSpan graceEnd, TaskCompletionSource<ImmutableArray<BlockCopy>> result)
    {
        List<BlockCopy> added = [];
        while (late.Count > 0)
        {
            var (next, attempts) = (_attempts.Changed.Next, _attempts.All);
            var unfinished = UnfinishedDisks(attempts);
            foreach (var disk in late.Except(unfinished))
            {
                _context.Pace.AddBacklog(disk, -_block.EncodedBytes);
                added.AddRange(SyncedCopies(attempts).Where(copy => copy.Disk == disk));
                if (Elapsed <= graceEnd && added.Exists(copy => copy.Disk == disk))
                {
                    _context.Pace.NoteTimely(disk);
                }
            }

            late = unfinished;
            await (late.Count > 0 ? next : Task.CompletedTask);
        }

        _context.Metrics.Incomplete.Add(named.Length + added.Count < _policy.Copies ? 1 : 0);
        result.SetResult([.. added]);
        await DropUnnamedAsync([.. named, .. added]);
    }

    /// <summary>Waits for all attempts, and removes the synced copies that no record will name. The sweep finds those that this misses.</summary>
    private async Task DropUnnamedAsync(ImmutableArray<BlockCopy> named)
    {
        for (var next = _attempts.Changed.Next; _attempts.All.Any(static each => each.IsPending); next = _attempts.Changed.Next)
        {
            await next;
        }

        foreach (var copy in _attempts.All.Where(static each => each.IsSynced).Select(static each => each.Copy).Except(named))
        {
            await _context.Directory.TryDropAsync(_home, copy, _context.Tasks.Stopping);
        }
    }
}
