using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Backup.Rescues;

/// <summary>Decides the transactions over several buckets that the surviving logs leave open, and finds those that are saved only in part.</summary>
internal sealed class TransactionDecisions
{
    // A bucket votes on an attempt for at most this long. A log that reaches beyond that time has the vote, even if the bucket has since forgotten it.
    private static readonly TimeSpan VotingPeriod = TimeSpan.FromMinutes(2);

    private readonly SortedDictionary<UInt128, Attempt> _attempts = [];
    private readonly Dictionary<BucketId, ImmutableArray<PartId>> _commits = [];
    private readonly List<TornTransaction> _torn = [];

    /// <summary>The number of transactions whose prepared parts the rescue commits.</summary>
    public int Completed { get; private set; }

    /// <summary>The number of transactions that are left out, because a vote is missing or is a no.</summary>
    public int Dropped { get; private set; }

    public IReadOnlyList<TornTransaction> Torn => _torn;

    public static async Task<TransactionDecisions> MakeAsync(SurvivorReader reader, IReadOnlyList<SurvivingBucket> buckets, CancellationToken token)
    {
        var decisions = new TransactionDecisions();
        var survivors = buckets.Where(static bucket => bucket.Log is { Last.Value: > 0 } && bucket.Holder == bucket.Id).ToList();
        foreach (var bucket in survivors)
        {
            decisions.Add(bucket.Id, await reader.ListPartsAsync(bucket, CutQuery.Prepared, token), isCommitted: false);
            decisions.Add(bucket.Id, await reader.ListPartsAsync(bucket, CutQuery.Unfinished, token), isCommitted: true);
        }

        var unknown = decisions._attempts.Values.SelectMany(static each => each.Unknown, static (attempt, part) => (Attempt: attempt, part.Key, part.Value))
            .ToLookup(static each => each.Key);
        foreach (var bucket in survivors)
        {
            foreach (var asked in unknown[bucket.Id].Chunk(CutRequest.MaxPrepared))
            {
                var votes = await reader.ReadVotesAsync(bucket, [.. asked.Select(static each => each.Value)], token);
                foreach (var ((attempt, _, part), isYes) in asked.Zip(votes))
                {
                    attempt.Observe(bucket.Id, isYes, hasEnded: bucket.Log!.Time - part.Made > VotingPeriod);
                }
            }
        }

        decisions.Decide(buckets.ToDictionary(static bucket => bucket.Id));
        return decisions;
    }

    /// <summary>The prepared parts of a bucket that the rescue commits.</summary>
    public ImmutableArray<PartId> CommitsOf(BucketId bucket) => _commits.GetValueOrDefault(bucket, []);

    private void Add(BucketId bucket, List<(PartId Id, ImmutableArray<Participant> Others)> parts, bool isCommitted)
    {
        foreach (var (id, others) in parts)
        {
            if (!_attempts.TryGetValue(id.Attempt, out var attempt))
            {
                attempt = new Attempt(id.Made, others.ToDictionary(static other => other.Bucket, other => id with { Made = other.Made }));
                _attempts[id.Attempt] = attempt;
            }

            attempt.Unknown.Remove(bucket);
            attempt.IsCommitted |= isCommitted;
            if (!isCommitted)
            {
                attempt.Prepared.Add((bucket, id));
            }
        }
    }

    private void Decide(Dictionary<BucketId, SurvivingBucket> buckets)
    {
        foreach (var attempt in _attempts.Values)
        {
            if (!attempt.IsCommitted && attempt.Unknown.Count + attempt.Forgotten > 0)
            {
                Dropped++;
                continue;
            }

            Completed += attempt.Prepared.Count > 0 ? 1 : 0;
            attempt.Prepared.ForEach(each => _commits[each.Bucket] = CommitsOf(each.Bucket).Add(each.Part));

            // A participant in a deleted keyspace is not missed.
            if (attempt.Unknown.Keys.Order().Select(buckets.GetValueOrDefault).OfType<SurvivingBucket>().ToList() is { Count: > 0 } missing)
            {
                _torn.Add(new TornTransaction(attempt.Time, missing));
            }
        }
    }

    /// <param name="Time">When the attempt began.</param>
    /// <param name="Unknown">The participants whose logs are lost, or end before their vote.</param>
    private sealed record Attempt(WallTime Time, Dictionary<BucketId, PartId> Unknown)
    {
        public List<(BucketId Bucket, PartId Part)> Prepared { get; } = [];

        public bool IsCommitted { get; set; }

        /// <summary>The number of participants that have voted, but no longer know how.</summary>
        public int Forgotten { get; private set; }

        /// <summary>Takes the vote of a participant that lists the attempt as neither prepared nor unfinished. So a yes means a commit.</summary>
        public void Observe(BucketId bucket, bool isYes, bool hasEnded)
        {
            if (isYes || hasEnded)
            {
                Unknown.Remove(bucket);
                IsCommitted |= isYes;
                Forgotten += isYes ? 0 : 1;
            }
        }
    }
}
