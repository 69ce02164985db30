using System.Buffers.Binary;
using OrleansStore.Consensus.Registers;

namespace OrleansStore.Consensus.Tests.Registers;

/// <summary>Up to seven datacenters with a register, on one thread in virtual time, from one seed. Messages are lost, late, doubled and overtake each other;
/// processes crash;
/// disks are wiped, in every other run those of most acceptors; several datacenters
/// propose at once, and who the acceptors are changes with most values.</summary>
internal sealed class RegisterWorld
{
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan Hostile = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Healing = TimeSpan.FromSeconds(30);

    private readonly SplitMix64 _random;
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly RegisterNode[] _nodes;
    private readonly RegisterState _founding;
    private readonly int _lossPerMille;
    private readonly int _copiesPerMille;
    private readonly int _maxDelayMs;
    private readonly bool _losesMajorities;
    private ulong _lastValue;
    private long _order;
    private RegisterNode? _isolated;
    private bool _isHealed;

    public RegisterWorld(ulong seed)
    {
        _random = new SplitMix64(seed);
        (_lossPerMille, _copiesPerMille, _maxDelayMs) = (Draw(4) * 80, Draw(3) * 100, 2 + (Draw(4) * 60));
        _losesMajorities = seed % 2 == 0;
        var count = 3 + Draw(5);
        var founders = Enumerable.Range(1, Math.Min(count, 3 + Draw(3))).Select(number => ReplicaId.Create((ushort)number, 1));
        _founding = new RegisterState(new Epoch(1), new RegisterValue(founders, new byte[8]));
        Checker = new RegisterChecker(_founding, count);
        _nodes = [.. Enumerable.Range(1, count).Select(number => new RegisterNode(this, (ushort)number, 1, _founding))];
    }

    public RegisterChecker Checker { get; }

    public int Datacenters => _nodes.Length;

    public TimeSpan Time { get; private set; }

    public MonotonicTime Now => new(Time.Ticks);

    /// <summary>What has happened, and how often.</summary>
    public SortedDictionary<string, int> Reached { get; } = new(StringComparer.Ordinal);

    public int Draw(int exclusiveMax) => _random.Next(exclusiveMax);

    public TimeSpan DrawDelay(int maxMs) => TimeSpan.FromMicroseconds(100 + Draw(maxMs * 1000));

    public SplitMix64 Fork() => new(_random.NextUInt64());

    public void After(TimeSpan delay, Action action) => _events.Enqueue(action, (Time + delay, _order++));

    public void Every(TimeSpan interval, Func<bool> isWanted, Action action) => After(interval, () =>
    {
        if (isWanted())
        {
            action();
            Every(interval, isWanted, action);
        }
    });

    public void Send(RegisterNode from, byte[] told)
    {
        var id = from.Id;
        foreach (var to in _nodes.Where(node => node != from && node != _isolated && from != _isolated))
        {
            var copies = _isHealed ? 1 : Draw(1000) < _lossPerMille ? 0 : Draw(1000) < _copiesPerMille ? 2 : 1;
            for (; copies > 0; copies--)
            {
                // A late message of an incarnation that is gone arrives under its name, like any other.
                After(DrawDelay(_maxDelayMs), () => to.Hear(id, told));
            }
        }
    }

    public void Run()
    {
        ScheduleFault();
        Every(TimeSpan.FromMilliseconds(100), () => !_isHealed, () => ProposeAt(_nodes[Draw(_nodes.Length)], oneIn: 4));
        RunUntil(Hostile, () => false);
        (_isHealed, _isolated) = (true, null);
        foreach (var node in _nodes.Where(node => !node.IsUp))
        {
            node.Start();
        }

        // Two more epochs: the first may be an attempt from before.
        var goal = new Epoch(Checker.Latest.Value + 2);
        Every(TimeSpan.FromMilliseconds(100), () => true, () => ProposeAt(_nodes[Draw(_nodes.Length)], oneIn: 2));
        RunUntil(Time + Healing, () => _nodes.All(node => node.Disk.Epoch >= goal) && _nodes.Any(node => node.IsSettled));
        if (!_nodes.All(node => node.Disk.Epoch >= goal))
        {
            throw RegisterChecker.Violation(
                "Liveness",
                $"all is well for {Healing.TotalSeconds} s, and epoch {goal} has not come: " +
                $"{string.Join(", ", _nodes.Select(node =>
                    $"{node.Id.Datacenter} is in {node.Disk.Epoch} with {node.Disk.Promised} promised, {node.Disk.AcceptedAt} accepted"))}");
        }
    }

    private void RunUntil(TimeSpan end, Func<bool> isDone)
    {
        while (!isDone() && _events.TryPeek(out var action, out var key) && key.At <= end)
        {
            _events.Dequeue();
            Time = key.At;
            action();
        }
    }

    private void ProposeAt(RegisterNode node, int oneIn)
    {
        if (Draw(oneIn) != 0 || !node.IsUp)
        {
            return;
        }

        // Those that hold the value that is to be replaced: whoever is new learns first (or nobody could ever leave an epoch with an acceptor that never
        // comes).
        var ready = _nodes.Where(each => each.IsUp && each.Disk.Epoch == node.Disk.Epoch).Select(each => each.Id).ToList();
        while (ready.Count > 3 && Draw(2) == 0)
        {
            ready.RemoveAt(Draw(ready.Count));
        }

        var content = new byte[8];
        BinaryPrimitives.WriteUInt64LittleEndian(content, ++_lastValue);
        if (ready.Count >= 3 && node.TryPropose(new RegisterValue(ready, content)))
        {
            Count(_nodes.Count(each => each.IsProposing) > 1 ? "competing proposers" : "proposal");
        }
    }

    private void ScheduleFault() => After(DrawDelay(2000), () =>
    {
        if (!_isHealed)
        {
            Fail(_nodes[Draw(_nodes.Length)]);
            ScheduleFault();
        }
    });

    private void Fail(RegisterNode node)
    {
        switch (Draw(4))
        {
            case 0:
                _isolated = _isolated is null ? node : null;
                Count("partition");
                break;
            case 1 when _losesMajorities && _nodes.All(each => each.Disk.Epoch == Checker.Latest):
                LoseMajority(node);
                break;
            case 1 when CanLose(node):
                Wipe(node);
                break;
            case 2 or 3 when node.IsUp:
                Count(node.IsProposing ? "crash of a proposer" : "crash");
                node.Crash();
                After(DrawDelay(1500), () =>
                {
                    if (!node.IsUp)
                    {
                        node.Start();
                    }
                });
                break;
            default:
                break;
        }
    }

    /// <summary>Wipes most of the acceptors, whatever they have accepted. One datacenter keeps the value in force.</summary>
    private void LoseMajority(RegisterNode spared)
    {
        var value = Checker.ValueOf(Checker.Latest);
        foreach (var node in _nodes.Where(node => node != spared && value.IsAcceptor(node.Id)).Take(value.Majority + Draw(2)))
        {
            Count(node.Disk.Accepted is null ? "lost majority" : "lost majority that had accepted");
            Wipe(node);
        }
    }

    private void Wipe(RegisterNode node)
    {
        Checker.OnLost(node.Id);
        node.Wipe(_founding);
        Count("wiped disk");
    }

    /// <summary>Whether a majority of whoever chooses next keeps its disks, whatever is under way.</summary>
    private bool CanLose(RegisterNode lost)
    {
        var acceptors = Checker.ValueOf(Checker.Latest).Acceptors;
        var left = _nodes.Count(node => node != lost && acceptors.Contains(node.Id));
        return left > acceptors.Length / 2 && _nodes.All(node => node.Disk.Epoch == Checker.Latest && !node.IsProposing && node.Disk.Accepted is null);
    }

    private void Count(string what) => Reached[what] = Reached.GetValueOrDefault(what) + 1;
}
