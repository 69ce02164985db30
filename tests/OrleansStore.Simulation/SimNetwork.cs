using OrleansStore.Service.Peers;
using OrleansStore.Service.Wire;

namespace OrleansStore.Simulation;

/// <summary>The network between simulated datacenters: it loses, copies, delays and reorders payloads, and can be cut one way.</summary>
internal sealed class SimNetwork(SimWorld world, SimFaults faults, Action<string> reached)
{
    // What waits longer than this for a thin line is dropped.
    private static readonly TimeSpan MaxQueue = TimeSpan.FromSeconds(2);

    private readonly HashSet<(int From, int To)> _cut = [];
    private readonly HashSet<int> _absent = [];

    // Bytes per second to and from a datacenter, where they are few, and until when its lines are taken.
    private readonly Dictionary<int, int> _bandwidths = [];
    private readonly Dictionary<(int From, int To, LinkClass Class), TimeSpan> _takenUntil = [];
    private readonly HashSet<TransferSeen> _transfers = [];

    public bool IsHostile { get; set; } = true;

    /// <summary>Takes a payload to its receiver, if it arrives at all.</summary>
    public void Send(SimDatacenter from, SimDatacenter to, LinkClass linkClass, byte release, ReadOnlySpan<byte> payload)
    {
        if (IsCut(from, to) || (IsHostile && world.Random.Next(1000) < faults.LossPerMille))
        {
            return;
        }

        world.Observe(payload);
        var queue = TakeLine(from, to, linkClass, payload.Length);
        if (queue > MaxQueue)
        {
            return;
        }

        var kind = PayloadHeader.Read(payload).Kind;
        if (kind == WireKind.SnapshotProgress)
        {
            NoteResumption(from, SnapshotTransferCodec.DecodeProgress(payload));
        }

        var copy = SimCodec.Encode(payload, release);

        // Links deliver at most once, and the answers to requests rest on it; Raft would bear copies, and so gets some.
        var mayBeCopied = kind != WireKind.Request;
        var copies = IsHostile && world.Random.Next(1000) < faults.DuplicatePerMille && mayBeCopied ? 2 : 1;
        for (; copies > 0; copies--)
        {
            var delay = queue + TimeSpan.FromMicroseconds(200) + world.Milliseconds(IsHostile ? faults.MaxDelayMs : 2);
            world.After(delay, () => to.Receive(from, linkClass, copy), to.Scheduler);
        }
    }

    public bool IsAnyCut => _cut.Count > 0;

    public bool IsCut(SimDatacenter from, SimDatacenter to) =>
        _cut.Contains((from.Number, to.Number)) || _absent.Contains(from.Number) || _absent.Contains(to.Number);

    public void Cut(int from, int to) => _cut.Add((from, to));

    public void Heal(int from, int to) => _cut.Remove((from, to));

    /// <summary>Leaves little room on the lines to and from a datacenter; null for as much as there was.</summary>
    public void Congest(int datacenter, int? bytesPerSecond)
    {
        if (bytesPerSecond is { } bandwidth)
        {
            _bandwidths[datacenter] = bandwidth;
        }
        else
        {
            _bandwidths.Remove(datacenter);
        }
    }

    /// <summary>Ends all faults, but cuts some datacenters off until the next call.</summary>
    public void HealAllBut(IEnumerable<SimDatacenter> absent)
    {
        _cut.Clear();
        _bandwidths.Clear();
        _absent.Clear();
        _absent.UnionWith(absent.Select(datacenter => datacenter.Number));
    }

    /// <returns>How long the payload waits until the last of it is on its way; nothing where there is room.</returns>
    private TimeSpan TakeLine(SimDatacenter from, SimDatacenter to, LinkClass linkClass, int bytes)
    {
        var bandwidth = Math.Min(_bandwidths.GetValueOrDefault(from.Number, int.MaxValue), _bandwidths.GetValueOrDefault(to.Number, int.MaxValue));
        if (bandwidth == int.MaxValue)
        {
            return TimeSpan.Zero;
        }

        var line = (from.Number, to.Number, linkClass);
        var taken = _takenUntil.GetValueOrDefault(line);
        var end = (taken > world.Time ? taken : world.Time) + TimeSpan.FromSeconds(bytes / (double)bandwidth);
        if (end - world.Time <= MaxQueue)
        {
            _takenUntil[line] = end;
        }

        return end - world.Time;
    }

    // A receiver that first says it stands behind the beginning kept what an earlier transfer, which was cut off, had brought.
    private void NoteResumption(SimDatacenter from, SnapshotProgress progress)
    {
        if (progress.Status == SnapshotTransferStatus.Accepted && _transfers.Add(new TransferSeen(from.Replica, progress.Bucket, progress.TransferId))
            && progress.NextOffset > 0)
        {
            reached("snapshot resumed");
        }
    }

    private readonly record struct TransferSeen(ReplicaId Receiver, BucketId Bucket, ulong Transfer);
}
