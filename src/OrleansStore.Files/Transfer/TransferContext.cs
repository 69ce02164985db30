using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>The state that all transfers of one process share. Safe for concurrent use.</summary>
internal sealed class TransferContext
{
    // A transfer gets this many frames as long as a quarter of the share stays free for new transfers.
    private const int BasicFrames = 8;

    private const int MaxHedges = 4;

    private int _hedges;

    public TransferContext(TransferEnvironment environment)
    {
        Environment = environment;
        Directory = new DiskDirectory(environment);
        Neighbors = new Neighborhood(environment, Directory, Tasks);
        Pace = new DiskPace(environment.Time);
        Metrics = new TransferMetrics(environment);
    }

    public TransferEnvironment Environment { get; }

    public WorkGroup Tasks => Environment.Work;

    public DiskDirectory Directory { get; }

    public Neighborhood Neighbors { get; }

    public DiskPace Pace { get; }

    public TransferMetrics Metrics { get; }

    public BlockPool Pool => Environment.Pool;

    public TimeProvider Time => Environment.Time;

    /// <summary>Returns whether writes to some disks wait for round trips rather than for bandwidth or memory.</summary>
    public bool IsLimitedByDistance(IEnumerable<DiskReport> disks) => !Pace.IsCongested && disks.Any(disk => Environment.IsDistant(disk.Owner));

    /// <summary>Rents frames that a transfer can do without. The fuller the share is, the fewer it gets.</summary>
    /// <param name="frames">Receives the frames.</param>
    /// <param name="count">The length that the list should reach.</param>
    /// <param name="share">The share.</param>
    /// <param name="held">The number of frames that the transfer holds besides those in the list.</param>
    public void RentAhead(List<Frame> frames, int count, PoolShare share, int held)
    {
        while (frames.Count < count)
        {
            var isBasic = held + frames.Count < BasicFrames && Pool.UsedBytesOf(share) < Pool.CapacityBytesOf(share) / 4 * 3;
            if ((isBasic ? Pool.TryRent(share) : Pool.TryRentSpare(share)) is not { } frame)
            {
                return;
            }

            frames.Add(frame);
        }
    }

    /// <summary>Rents frames for a write that will free them soon. It may exceed the limit of spare frames, but leaves some basic ones.</summary>
    public void RentBriefly(List<Frame> frames, int count)
    {
        var limit = Pool.CapacityBytesOf(PoolShare.Hop) / 16 * 11;
        while (frames.Count < count && Pool.UsedBytesOf(PoolShare.Hop) < limit && Pool.TryRent(PoolShare.Hop) is { } frame)
        {
            frames.Add(frame);
        }
    }

    /// <summary>Admits one more write that sends its block a second time. The limit keeps a congested line from getting twice the traffic.</summary>
    public bool TryBeginHedge()
    {
        if (Interlocked.Increment(ref _hedges) <= MaxHedges)
        {
            return true;
        }

        EndHedge();
        return false;
    }

    public void EndHedge() => Interlocked.Decrement(ref _hedges);
}
