using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>The blocks of one bucket, grouped by the places of their copies. It finds the block that needs a move most. Safe for concurrent use.</summary>
/// <remarks>
/// A change of one block takes constant time. A change of the disks costs one decision for each group, and no read of records. The index only chooses what to
/// look at: every move is decided again from the record itself.
/// </remarks>
internal sealed class BlockIndex(KeyspaceId keyspace, KeepingOptions options)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<StoreKey, Block> _blocks = [];
    private readonly Dictionary<CopySet, Group> _groups = [];
    private readonly Queue<(Block Block, MonotonicTime Created)> _young = new();

    // Invariant: it has the groups whose move for _view is not null, and perhaps some that are empty.
    private readonly List<Group> _unsettled = [];
    private DiskView? _view;
    private CopyPolicy? _policy;

    /// <summary>The number of decisions so far, which shows that they do not grow with the number of blocks.</summary>
    public long Decisions { get; private set; }

    /// <summary>Adds a block or notes its new copies.</summary>
    /// <param name="key">The key of its record.</param>
    /// <param name="record">The value of its record.</param>
    /// <param name="isNew">Whether the block was written just now, unless the index already has it.</param>
    /// <param name="now">The present.</param>
    public void Set(StoreKey key, BlockRecord record, bool isNew, MonotonicTime now)
    {
        var copies = CopySet.Of(record);
        lock (_gate)
        {
            if (_blocks.TryGetValue(key, out var block))
            {
                Leave(block);
            }
            else
            {
                _blocks[key] = block = new Block(key, record.Length) { IsYoung = isNew };
                if (isNew)
                {
                    _young.Enqueue((block, now));
                }
            }

            Join(block, copies, now);
        }
    }

    public void Remove(StoreKey key)
    {
        lock (_gate)
        {
            if (_blocks.Remove(key, out var block))
            {
                Leave(block);
            }
        }
    }

    /// <summary>Returns the priority of the move that <see cref="Take"/> would return, or null if none is due.</summary>
    public int? FindPriority(DiskView view, MonotonicTime now)
    {
        lock (_gate)
        {
            return FindDue(view, now)?.Group!.Move!.Priority;
        }
    }

    /// <summary>Takes the block whose move is most urgent. It is not offered again before <see cref="Release"/>.</summary>
    public StoreKey? Take(DiskView view, MonotonicTime now)
    {
        lock (_gate)
        {
            if (FindDue(view, now) is not { } block)
            {
                return null;
            }

            block.Node.List!.Remove(block.Node);
            block.IsTaken = true;
            return block.Key;
        }
    }

    /// <summary>Ends the work on a block. Unless its copies have changed, it waits before the next attempt.</summary>
    public void Release(StoreKey key, MonotonicTime now)
    {
        lock (_gate)
        {
            if (_blocks.TryGetValue(key, out var block) && block.IsTaken)
            {
                (block.HasChanged ? block.Group!.Untried : block.Group!.Tried).AddLast(block.Node);
                (block.IsTaken, block.HasChanged, block.Since) = (false, false, now);
            }
        }
    }

    public List<BlockGroup> Count(MonotonicTime now)
    {
        lock (_gate)
        {
            Age(now);
            return [.. _groups.Values.Select(group => new BlockGroup(keyspace, group.Copies, group.Blocks, group.YoungBlocks, group.Bytes))];
        }
    }

    private void Join(Block block, CopySet copies, MonotonicTime now)
    {
        if (!_groups.TryGetValue(copies, out var group))
        {
            _groups[copies] = group = new Group(copies);
            Decide(group);
        }

        (block.Group, block.Since, block.HasChanged) = (group, now, block.IsTaken);
        group.Count(block, 1);
        if (!block.IsTaken)
        {
            group.Untried.AddLast(block.Node);
        }
    }

    private void Leave(Block block)
    {
        var group = block.Group!;
        block.Node.List?.Remove(block.Node);
        block.Group = null;
        group.Count(block, -1);
        if (group.Blocks == 0)
        {
            _groups.Remove(group.Copies);
        }
    }

    private void Age(MonotonicTime now)
    {
        while (_young.TryPeek(out var oldest) && now - oldest.Created >= options.YoungBlockAge)
        {
            var block = _young.Dequeue().Block;
            block.Group?.Count(block, -1);
            block.IsYoung = false;
            block.Group?.Count(block, 1);
        }
    }

    private Block? FindDue(DiskView view, MonotonicTime now)
    {
        Age(now);
        if (!ReferenceEquals(view, _view))
        {
            (_view, _policy) = (view, CopyPolicy.Of(view.Topology, keyspace));
            _unsettled.Clear();
            foreach (var group in _groups.Values)
            {
                Decide(group);
            }
        }

        _unsettled.RemoveAll(static group => group.Blocks == 0);
        return _unsettled.Select(group => FindDue(group, now)).OfType<Block>().MinBy(static block => (block.Group!.Move!.Priority, block.Since));
    }

    private Block? FindDue(Group group, MonotonicTime now)
    {
        var wait = group.Move!.Reason == MoveReason.Missing ? options.LateCopyWait : TimeSpan.Zero;
        var pause = group.Move.Sources == 0 && !group.CanEvacuate ? options.DamagedRetryInterval : options.RetryInterval;
        return group.Untried.First?.Value is { } untried && now - untried.Since >= wait ? untried
            : group.Tried.First?.Value is { } tried && now - tried.Since >= pause ? tried
            : null;
    }

    private void Decide(Group group)
    {
        if (_view is null || _policy is null)
        {
            return;
        }

        Decisions++;
        var evacuation = CopyPlanner.PlanEvacuation(group.Copies, _policy, _view);
        (group.Move, group.CanEvacuate) = (CopyPlanner.Plan(group.Copies, _policy, _view) ?? evacuation, evacuation is not null);
        if (group.Move is not null)
        {
            _unsettled.Add(group);
        }
    }

    private sealed class Block
    {
        public Block(StoreKey key, int length) => (Key, Length, Node) = (key, length, new LinkedListNode<Block>(this));

        public StoreKey Key { get; }

        public int Length { get; }

        /// <summary>Its place in a list of its group. It is in no list while the block is taken.</summary>
        public LinkedListNode<Block> Node { get; }

        public Group? Group { get; set; }

        /// <summary>When it entered its list.</summary>
        public MonotonicTime Since { get; set; }

        public bool IsYoung { get; set; }

        public bool IsTaken { get; set; }

        /// <summary>Whether its record has changed while it was taken.</summary>
        public bool HasChanged { get; set; }
    }

    private sealed class Group(CopySet copies)
    {
        public CopySet Copies => copies;

        public CopyMove? Move { get; set; }

        /// <summary>Whether a drain waits for a damaged copy, which can move even if the block cannot be repaired.</summary>
        public bool CanEvacuate { get; set; }

        /// <summary>The blocks that no move has failed for, oldest first.</summary>
        public LinkedList<Block> Untried { get; } = new();

        public LinkedList<Block> Tried { get; } = new();

        public long Blocks { get; private set; }

        public long YoungBlocks { get; private set; }

        public long Bytes { get; private set; }

        public void Count(Block block, int sign) =>
            (Blocks, YoungBlocks, Bytes) = (Blocks + sign, YoungBlocks + (block.IsYoung ? sign : 0), Bytes + (sign * block.Length));
    }
}
