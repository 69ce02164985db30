using OrleansStore.Diagnostics;

namespace OrleansStore.Placement.Rings;

/// <summary>
/// Brings the bucket count of every datacenter within its quota with the fewest moves. This may require a chain of moves, in which a gives one bucket to b, and
/// b gives another to c.
/// </summary>
/// <remarks>
/// <para>This is minimum-cost flow by augmenting paths and cycle cancelling (Ahuja, Magnanti and Orlin, "Network Flows", chapter 9). The nodes of the graph are
/// the datacenters. There is an edge from i to j for each bucket that j may take over from i. The cost of the edge adds <see cref="MoveCost"/> if j did not
/// hold the bucket initially, and subtracts <see cref="MoveCost"/> if i did not. It also adds 1 if j is not preferred, and subtracts 1 if i is not.</para>
/// <para>An extra node, the pool, represents the slack within the quotas. Each datacenter that may hold one more bucket has an edge to the pool, and each that
/// may hold one fewer has an edge from the pool, both with zero cost. If no cycle has a negative cost, including cycles through the pool, no placement within
/// the quotas is cheaper.</para>
/// </remarks>
internal sealed class AugmentingPaths
{
    // Exceeds the total preference cost of any cycle, so that no bucket moves only to satisfy a preference.
    private const int MoveCost = 256;
    private const int Unreachable = int.MaxValue;

    private readonly Assignment _assignment;
    private readonly ExchangeEdges _edges;
    private readonly int[] _min;
    private readonly int[] _max;
    private readonly int _pool;
    private readonly int[] _distances;
    private readonly int[] _previous;
    private readonly int[] _previousClass;

    private AugmentingPaths(Assignment assignment)
    {
        _assignment = assignment;
        _edges = new ExchangeEdges(assignment);
        _min = assignment.Quotas.Min;
        _max = assignment.Quotas.Max;
        _pool = assignment.Slots;
        _distances = new int[_pool + 1];
        _previous = new int[_pool + 1];
        _previousClass = new int[_pool + 1];
    }

    /// <summary>Moves buckets until each slot's count is within its quota, at the minimum total cost.</summary>
    /// <exception cref="InvariantViolationException">No placement is within the quotas.</exception>
    public static void Balance(Assignment assignment)
    {
        if (assignment.IsSurelyCheapest())
        {
            return;
        }

        var paths = new AugmentingPaths(assignment);
        while (paths.TryImproveCounts())
        {
            // Each path brings one slot closer to its quota and moves no slot further from its own.
        }

        paths.CancelNegativeCycles();
    }

    /// <summary>Reduces one excess or, if there is none, one deficit. Any path works, because cycle cancelling later minimizes the total cost.</summary>
    private bool TryImproveCounts()
    {
        var hasExcess = Any(slot => _assignment.Counts[slot] > _max[slot]);
        if (!hasExcess && !Any(slot => _assignment.Counts[slot] < _min[slot]))
        {
            return false;
        }

        var end = hasExcess
            ? FindPath(slot => _assignment.Counts[slot] > _max[slot], slot => _assignment.Counts[slot] < _max[slot])
            : FindPath(slot => _assignment.Counts[slot] > _min[slot], slot => _assignment.Counts[slot] < _min[slot]);
        Invariant.Check(end >= 0, $"no placement is within the quotas; datacenters={_assignment.Slots} buckets={_assignment.Held.Length}");
        for (var to = end; _previous[to] >= 0; to = _previous[to])
        {
            _edges.Move(_previous[to], to, _previousClass[to]);
        }

        return true;
    }

    private bool Any(Func<int, bool> condition)
    {
        for (var slot = 0; slot < _assignment.Slots; slot++)
        {
            if (condition(slot))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Finds a path with the fewest exchanges by breadth-first search.</summary>
    /// <returns>The end that was reached, or -1.</returns>
    private int FindPath(Func<int, bool> isStart, Func<int, bool> isEnd)
    {
        var queue = new Queue<int>();
        for (var slot = 0; slot < _assignment.Slots; slot++)
        {
            _previous[slot] = -1;
            _distances[slot] = isStart(slot) ? 0 : Unreachable;
            if (isStart(slot))
            {
                queue.Enqueue(slot);
            }
        }

        while (queue.TryDequeue(out var from))
        {
            if (isEnd(from))
            {
                return from;
            }

            for (var to = 0; to < _assignment.Slots; to++)
            {
                var edgeClass = _distances[to] == Unreachable ? _edges.CheapestClass(from, to) : -1;
                if (edgeClass >= 0)
                {
                    (_distances[to], _previous[to], _previousClass[to]) = (_distances[from] + 1, from, edgeClass);
                    queue.Enqueue(to);
                }
            }
        }

        return -1;
    }

    /// <summary>Cancels all negative cycles. Each round lowers the total cost, which is an integer, so the loop terminates.</summary>
    private void CancelNegativeCycles()
    {
        for (var start = FindNegativeCycle(); start >= 0; start = FindNegativeCycle())
        {
            // Following as many predecessor links as there are nodes is guaranteed to end inside the cycle.
            for (var step = 0; step <= _pool; step++)
            {
                start = _previous[start];
            }

            // Two edges of the cycle may use the same bucket. The cost of an edge depends on the bucket's initial holders, not its current ones, so each edge
            // still exists at the same cost when it is applied.
            var to = start;
            do
            {
                if (_previous[to] != _pool && to != _pool)
                {
                    _edges.Move(_previous[to], to, _previousClass[to]);
                }

                to = _previous[to];
            }
            while (to != start);
        }
    }

    /// <summary>Bellman-Ford from all nodes at once.</summary>
    /// <returns>A node reachable from a negative cycle, or -1 if there is no such cycle.</returns>
    private int FindNegativeCycle()
    {
        Array.Fill(_distances, 0);
        Array.Fill(_previous, -1);
        var changed = 0;
        for (var round = 0; round <= _pool && changed >= 0; round++)
        {
            changed = -1;
            for (var from = 0; from <= _pool; from++)
            {
                changed = Relax(from) is var to and >= 0 ? to : changed;
            }
        }

        return changed;
    }

    /// <summary>Relaxes the edges that leave <paramref name="from"/>.</summary>
    /// <returns>A node whose distance decreased, or -1.</returns>
    private int Relax(int from)
    {
        var changed = -1;
        for (var to = 0; to <= _pool; to++)
        {
            if (TryGetEdge(from, to, out var edgeClass, out var cost) && _distances[from] + cost < _distances[to])
            {
                _distances[to] = _distances[from] + cost;
                _previous[to] = from;
                _previousClass[to] = edgeClass;
                changed = to;
            }
        }

        return changed;
    }

    private bool TryGetEdge(int from, int to, out int edgeClass, out int cost)
    {
        edgeClass = 0;
        cost = 0;
        if (from == _pool || to == _pool)
        {
            return from == _pool
                ? to != _pool && _assignment.Counts[to] > _min[to]
                : _assignment.Counts[from] < _max[from];
        }

        edgeClass = _edges.CheapestClass(from, to);
        cost = ExchangeEdges.Cost(edgeClass, MoveCost);
        return edgeClass >= 0;
    }
}
