using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Has the leader resolve the prepared cross-bucket transactions that their sender has not resolved in time.</summary>
internal sealed class TransactionResolver(
    LeaderTenure tenure, AppliedState applied, ReplicaClock clock, BlockedRequests blocked, ReplicaConditions conditions, ReplicaEffects effects)
{
    // This limits only the confirmation of old commits. Parts that wait for an unreachable bucket must not keep the keys of other parts locked.
    private const int MaxConfirmations = 32;

    // How long the sender has to resolve a transaction while other requests wait for its keys, in addition to its round trips.
    private static readonly TimeSpan TimeoutWhileBlocking = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(400);

    private readonly Dictionary<PartId, (MonotonicTime At, bool IsLate)> _attempts = [];

    public void Tick()
    {
        if (applied.State.PartCount == 0 || !tenure.Check())
        {
            return;
        }

        foreach (var (id, attempt) in _attempts)
        {
            if (clock.Now - attempt.At >= RetryDelay)
            {
                _attempts.Remove(id);
            }
        }

        var now = clock.ReadBucketTime();
        foreach (var prepared in applied.State.PreparedParts)
        {
            var isLate = prepared.SettleAt <= now;
            if (isLate || (blocked.Count > 0 && now - prepared.Since >= TimeoutWhileBlocking + (4 * conditions.Distance)))
            {
                Attempt(new PartSettlement(prepared.Part.Id, prepared.Part.Others, isCommitted: false, isLate));
            }
        }

        foreach (var (id, others) in applied.State.FindUnfinishedParts().Take(MaxConfirmations))
        {
            Attempt(new PartSettlement(id, others, isCommitted: true, isLate: true));
        }
    }

    private void Attempt(PartSettlement settlement)
    {
        // The earlier query could not force a vote. Once the sender's time is up, query again immediately.
        if (settlement.IsLate && _attempts.TryGetValue(settlement.Id, out var last) && !last.IsLate)
        {
            _attempts.Remove(settlement.Id);
        }

        if (_attempts.TryAdd(settlement.Id, (clock.Now, settlement.IsLate)))
        {
            effects.Settlements.Add(settlement);
        }
    }
}
