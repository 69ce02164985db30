using OrleansStore.Service.Engine;
using OrleansStore.TestKit.Invariants;
using OrleansStore.Verification;
using OrleansStore.Verification.Histories;
using OrleansStore.Verification.Linearizability;

namespace OrleansStore.Simulation.Cluster;

/// <content>What clients were told must have one order.</content>
internal sealed partial class SimChecks
{
    // Enough where next to nothing is uncertain.
    private static readonly LinearizabilityOptions Glimpse = new() { MaxStepsPerComponent = 100_000, MaxShrinkSearches = 100 };

    // The whole seconds in which some silo took a peer for distant. A process behind a congested link does that too, for a while.
    private readonly HashSet<int> _distantSeconds = [];

    public void CheckHistory()
    {
        var history = _cluster.Faults.DriftIsBeyondBound ? [.. History.Operations.Where(RestsOnNoLease)] : History.Operations;
        RevisionOrderChecker.Check(RelaxReads(history, static read => read with { Begin = TimeSpan.Zero }), _cluster.BucketOf, Report);
        ThrowIfViolated();
        CheckOrder(RelaxReads(history, static read => read with { Result = read.Result! with { Revision = Revision.None } }), tellsRevisions: true);
        CheckOrder(_cluster.Faults.DriftIsBeyondBound ? [.. WideHistory.Operations.Where(RestsOnNoLease)] : WideHistory.Operations, tellsRevisions: false);
    }

    /// <summary>
    /// Between distant datacenters, a get does not wait for the writes of other keys. Its bucket revision may then be old, but later writes must exceed it.
    /// </summary>
    private IReadOnlyList<ClientOperation> RelaxReads(IReadOnlyList<ClientOperation> history, Func<ReadOperation, ReadOperation> relax) =>
        [.. history.Select(each => each is ReadOperation { Result: not null } read && WasAnyDistant(read) ? relax(read) : each)];

    // An offer or a read lease outlasts the distance by less than a second.
    private bool WasAnyDistant(ReadOperation read) =>
        _distantSeconds.Any(second => second + 2 >= read.Begin.TotalSeconds && second - 1 <= read.End?.TotalSeconds);

    private void WatchDistances(IBucketClient silo)
    {
        var second = (int)_cluster.World.Time.TotalSeconds;
        if (!_distantSeconds.Contains(second) && _cluster.Datacenters.Any(other => silo.IsDistant(other.Id)))
        {
            _distantSeconds.Add(second);
        }
    }

    private void CheckOrder(IReadOnlyList<ClientOperation> history, bool tellsRevisions)
    {
        // With what replicas show of writes of unknown outcome there is little to search; an order that is found so explains what clients were told by itself.
        var seen = LinearizabilityChecker.Check(
            [.. history.Select(operation => WithOutcomeSeen(operation, tellsRevisions)).OfType<ClientOperation>()], Glimpse);
        if (seen.Verdict == LinearizabilityVerdict.Linearizable)
        {
            return;
        }

        // Without it the verdict rests on nothing but what clients were told; only where that search comes to no end the first one stands.
        var report = LinearizabilityChecker.Check(history);
        report = report.Verdict == LinearizabilityVerdict.Undecided ? seen : report;
        Counterexample = report.Counterexample;
        if (report.Verdict == LinearizabilityVerdict.NotLinearizable)
        {
            throw new SimulationViolationException(new Violation(VerifiedProperty.Linearizability, $"{report.Counterexample}"));
        }

        if (report.Verdict != LinearizabilityVerdict.Linearizable)
        {
            throw new SimulationViolationException($"{report.Verdict} after {report.StepsTried} steps");
        }
    }

    // Reads, and guards that fail, are answered under a lease; when all is quiet nobody holds one who does not lead.
    private bool RestsOnNoLease(ClientOperation operation) =>
        operation.Begin >= _quietSince || operation is WriteOperation { Result: null or { Status: not WriteStatus.PreconditionFailed } };

    /// <summary>An operation with the outcome that was seen in replicas, where its client does not know it; null for a put that was never seen.</summary>
    private ClientOperation? WithOutcomeSeen(ClientOperation operation, bool tellsRevisions)
    {
        if (operation is not WriteOperation { Fate: OperationFate.Unknown } write
            || write.Transaction.Operations.FirstOrDefault(change => change.Kind == OperationKind.Put) is not { } put)
        {
            return operation;
        }

        return _effects.TryGetValue(SimMarks.Of(put.Value.Span), out var revision)
            ? write with { End = _cluster.World.Time, Result = new WriteResult(WriteStatus.Applied, tellsRevisions ? revision : Revision.None) }
            : null;
    }
}
