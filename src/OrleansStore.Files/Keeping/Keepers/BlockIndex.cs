using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Counts the blocks of one bucket by the places of their copies, and finds the block that needs a move most. Safe for concurrent use.</summary>
/// <remarks>
/// It holds the keys of a limited number of the blocks that need a move. If the counts show that there are more, it has the caller search the records. The
/// index only chooses what to look at: every move is decided again from the record itself.
/// </remarks>
/// <param name="keyspace">The keyspace of the bucket.</param>
/// <param name="options">The times.</param>
/// <param name="queueLength">The limit of each queue.</param>
/// <param name="started">When the keeper began. The blocks that existed by then may have been written just before.</param>
internal sealed class BlockIndex(KeyspaceId keyspace, KeepingOptions options, int queueLength, MonotonicTime started)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<CopySet, Group> _groups = [];
    private readonly YoungBlocks _young = new(options.YoungBlockAge);
    private readonly SortedList<(int Priority, TimeSpan Pause), MoveBacklog> _backlogs = [];
    private readonly Dictionary<StoreKey, LinkedListNode<QueuedBlock>> _queued = [];

    // For each block that is taken, whether its record has changed since.
    private readonly Dictionary<StoreKey, bool> _taken = [];

    // Set while a page is being read. The page may be out of date for the keys that have changed meanwhile.
    private (MoveBacklog Backlog, HashSet<StoreKey> Changed)? _search;
    private DiskView? _view;
    private CopyPolicy? _policy;

    /// <summary>The number of decisions so far, which shows that they do not grow with the number of blocks.</summary>
    public long Decisions { get; private set; }

    /// <summary>The number of blocks whose keys are in memory.</summary>
    public int QueuedBlocks => _queued.Count;

    /// <summary>Counts a block that the first scan has read.</summary>
    public void Add(BlockSummary block)
    {
        lock (_gate)
        {
            Count(block, 1);
        }
    }

    /// <summary>Counts the creation, change or removal of a block. Null stands for no record.</summary>
    /// <returns>False if the previous record cannot have been counted, so that a change was missed.</returns>
    public bool TryChange(BlockSummary? previous, BlockSummary? current, MonotonicTime now)
    {
        lock (_gate)
        {
            if (previous is not null && !_groups.ContainsKey(previous.Copies))
            {
                return false;
            }

            if (previous is not null)
            {
                Count(previous, -1);
                NoteChange(previous.Key);
            }
            else if (current is not null)
            {
                _young.NoteCreation(current, now);
                NoteChange(current.Key);
            }

            if (current is not null)
            {
                Count(current, 1);
                Enqueue(current.Key, current.Copies, QueueStage.Changed, now);
            }

            return true;
        }
    }

    /// <summary>Returns the priority of the move that <see cref="Take"/> would return, or null if none is due.</summary>
    public int? FindPriority(DiskView view, MonotonicTime now)
    {
        lock (_gate)
        {
            return FindDue(view, now)?.Priority;
        }
    }

    /// <summary>Takes the queued block whose move is most urgent. It is not offered again before <see cref="Release"/>.</summary>
    public StoreKey? Take(DiskView view, MonotonicTime now)
    {
        lock (_gate)
        {
            if (FindDue(view, now)?.FindDue(now) is not { } block)
            {
                return null;
            }

            Dequeue(block.Key);
            _taken.Add(block.Key, false);
            Enqueue(block.Key, block.Copies, QueueStage.Moving, now);
            return block.Key;
        }
    }

    /// <summary>Ends the work on a block. Unless its copies have changed, it waits before the next attempt.</summary>
    public void Release(StoreKey key, MonotonicTime now)
    {
        lock (_gate)
        {
            if (_taken.Remove(key, out var hasChanged) && Dequeue(key) is { } block)
            {
                Enqueue(key, block.Copies, hasChanged ? QueueStage.Changed : QueueStage.Failed, now);
            }
        }
    }

    /// <summary>Returns whether a page of block records is needed. The caller then calls <see cref="EndSearch"/>, even if the read fails.</summary>
    public bool TryBeginSearch(DiskView view, MonotonicTime now, out ReadOnlyMemory<byte> start)
    {
        lock (_gate)
        {
            Follow(view, now);
            foreach (var backlog in _backlogs.Values)
            {
                if (!backlog.HasUnqueuedBlocks)
                {
                    backlog.SearchStart = default;
                }
                else if (_search is null && now >= backlog.SearchDue && backlog[QueueStage.Found].Count <= queueLength / 2)
                {
                    _search = (backlog, []);
                    start = backlog.SearchStart;
                    return true;
                }
            }

            start = default;
            return false;
        }
    }

    /// <summary>Queues the blocks of a page that the search was looking for.</summary>
    /// <param name="page">The blocks; at most the length of a queue.</param>
    /// <param name="next">The key at which to continue; null at the end of the bucket.</param>
    /// <param name="now">The present.</param>
    public void EndSearch(IEnumerable<BlockSummary> page, ReadOnlyMemory<byte>? next, MonotonicTime now)
    {
        lock (_gate)
        {
            var (backlog, changed) = _search!.Value;
            _search = null;
            (backlog.SearchStart, backlog.SearchDue) = (next?.ToArray(), next is null ? now + backlog.Pause : now);
            foreach (var block in page.Where(block => _groups.GetValueOrDefault(block.Copies)?.Backlog == backlog))
            {
                if (!changed.Contains(block.Key) && !_queued.ContainsKey(block.Key) && !_young.IsYoungerThan(block, backlog.Wait, now))
                {
                    Enqueue(block.Key, block.Copies, QueueStage.Found, now);
                }
            }
        }
    }

    public List<BlockGroup> Count(MonotonicTime now)
    {
        lock (_gate)
        {
            _young.Age(now);
            return [.. _groups.Values.Select(group => new BlockGroup(keyspace, group.Copies, group.Blocks, _young.Count(group.Copies), group.Bytes))];
        }
    }

    private void Count(BlockSummary block, int sign)
    {
        if (!_groups.TryGetValue(block.Copies, out var group))
        {
            _groups[block.Copies] = group = new Group(block.Copies) { Backlog = Decide(block.Copies) };
        }

        (group.Blocks, group.Bytes) = (group.Blocks + sign, group.Bytes + (sign * block.Length));
        group.Backlog?.Blocks += sign;
        _young.Add(block, sign);
        if (group.Blocks == 0)
        {
            _groups.Remove(block.Copies);
        }
    }

    private void NoteChange(StoreKey key)
    {
        Dequeue(key);
        _search?.Changed.Add(key);
        if (_taken.ContainsKey(key))
        {
            _taken[key] = true;
        }
    }

    /// <summary>Queues a block if it needs a move and the queue has space. Otherwise it is only counted.</summary>
    private void Enqueue(StoreKey key, CopySet copies, QueueStage stage, MonotonicTime since)
    {
        stage = _taken.ContainsKey(key) ? QueueStage.Moving : stage;

        // A search begins when its queue is half empty, and the whole page must fit.
        var limit = stage == QueueStage.Found ? queueLength + (queueLength / 2) : queueLength;
        if (_groups.GetValueOrDefault(copies) is { Backlog: { } backlog } group && backlog[stage].Count < limit)
        {
            // The key is copied, because it may be a slice of a whole page.
            key = new StoreKey(key.Namespace, key.Bytes.ToArray());
            _queued.Add(key, backlog[stage].AddLast(new QueuedBlock(key, group.Copies, stage, since)));
        }
    }

    private QueuedBlock? Dequeue(StoreKey key)
    {
        _queued.Remove(key, out var node);
        node?.List!.Remove(node);
        return node?.Value;
    }

    private MoveBacklog? FindDue(DiskView view, MonotonicTime now)
    {
        Follow(view, now);
        return _backlogs.Values.FirstOrDefault(backlog => backlog.FindDue(now) is not null);
    }

    /// <summary>Decides again for all groups if the view has changed, and moves the queued blocks to their new backlogs.</summary>
    private void Follow(DiskView view, MonotonicTime now)
    {
        _young.Age(now);
        if (ReferenceEquals(view, _view))
        {
            return;
        }

        (_view, _policy) = (view, CopyPolicy.Of(view.Topology, keyspace));
        foreach (var group in _groups.Values)
        {
            if (Decide(group.Copies) is var backlog && backlog != group.Backlog)
            {
                group.Backlog?.Blocks -= group.Blocks;
                group.Backlog = backlog;
                backlog?.Blocks += group.Blocks;
                backlog?.SearchDue = started + backlog.Wait;
            }
        }

        var blocks = _queued.Values.Select(static node => node.Value).OrderBy(static block => (block.Since, block.Key)).ToList();
        blocks.ForEach(block => Dequeue(block.Key));
        blocks.ForEach(block => Enqueue(block.Key, block.Copies, block.Stage, block.Since));
    }

    private MoveBacklog? Decide(CopySet copies)
    {
        if (_view is null || _policy is null)
        {
            return null;
        }

        Decisions++;
        var evacuation = CopyPlanner.PlanEvacuation(copies, _policy, _view);
        if ((CopyPlanner.Plan(copies, _policy, _view) ?? evacuation) is not { } move)
        {
            return null;
        }

        // A drain waits for a damaged copy, which can move even if the block cannot be repaired.
        var pause = move.Sources == 0 && evacuation is null ? options.DamagedRetryInterval : options.RetryInterval;
        var wait = move.Reason == MoveReason.Missing ? options.LateCopyWait : TimeSpan.Zero;
        return _backlogs.TryGetValue((move.Priority, pause), out var backlog)
            ? backlog
            : _backlogs[(move.Priority, pause)] = new MoveBacklog(move.Priority, wait, pause) { SearchDue = started + wait };
    }

    private sealed class Group(CopySet copies)
    {
        public CopySet Copies => copies;

        /// <summary>The backlog that counts its blocks; null if they need no move.</summary>
        public MoveBacklog? Backlog { get; set; }

        public long Blocks { get; set; }

        public long Bytes { get; set; }
    }
}
