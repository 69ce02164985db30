using System.Collections.Concurrent;
using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Commits or aborts the participants of an attempt, and later lets them forget it. Safe for concurrent use.</summary>
internal sealed class DecisionSender(RouterEnvironment environment, ParticipantCaller participants)
{
    // The store sends decisions in its own name and with its own timeout. A participant that misses one queries the others.
    private static readonly RequestContext Context = new(TimeSpan.FromSeconds(5), InternalPrincipal.Store);

    // Notifications of finished attempts are collected for this long and sent in one batch.
    private static readonly TimeSpan FinishDelay = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<BucketId, FinishedParts> _finishedParts = new();

    /// <summary>Sends the decision that this router has reached.</summary>
    public async Task SendAsync(ImmutableArray<(BucketId Bucket, PartId Id)> all, PartVerdict verdict)
    {
        using var clock = environment.StartClock(Context, CancellationToken.None);
        await SendAsync(all, verdict, clock);
    }

    /// <summary>Resolves an attempt that its router has abandoned: queries the votes of the other participants, and sends the decision to all.</summary>
    public async ValueTask SettleAsync(BucketId bucket, PartSettlement settlement, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(Context, cancellationToken);
        ImmutableArray<(BucketId Bucket, PartId Id)> all =
            [(bucket, settlement.Id), .. settlement.Others.Select(other => (other.Bucket, settlement.Id with { Made = other.Made }))];
        var verdict = settlement.IsCommitted ? PartVerdict.Commit : await FindVerdictAsync(all, settlement.IsLate, clock);
        if (verdict is { } found)
        {
            await SendAsync(all, found, clock);
        }
    }

    /// <summary>Queries the votes of the other participants of a transaction.</summary>
    /// <returns>The decision; null if there is none yet.</returns>
    private async ValueTask<PartVerdict?> FindVerdictAsync(ImmutableArray<(BucketId Bucket, PartId Id)> all, bool isLate, RequestClock clock)
    {
        // Use ascending order, like a sequential prepare. If that is still waiting at one bucket, the later ones are not prepared yet and must not be forced to
        // vote no.
        var (query, verdict) = (isLate ? PartVerdict.Settle : PartVerdict.Ask, (PartVerdict?)PartVerdict.Commit);
        foreach (var (bucket, id) in all.Skip(1))
        {
            var vote = await participants.ResolveAsync(bucket, new ResolveCommand(WallTime.Zero, id, query), waits: false, Context, clock);
            if (vote.Status == VoteStatus.No)
            {
                return PartVerdict.Abort;
            }

            if (vote.Status == VoteStatus.None)
            {
                (query, verdict) = (PartVerdict.Ask, null);
            }
        }

        return verdict;
    }

    private async Task SendAsync(ImmutableArray<(BucketId Bucket, PartId Id)> all, PartVerdict verdict, RequestClock clock)
    {
        var answers = await Task.WhenAll(StartAll(all, verdict, clock));

        // A participant forgets an attempt only after it has learned that all participants committed.
        if (verdict == PartVerdict.Commit
            && Array.TrueForAll(answers, static vote => vote.Status == VoteStatus.Committed || vote.Result.Status == WriteStatus.RequestExpired))
        {
            foreach (var (bucket, id) in all)
            {
                var finished = _finishedParts.GetOrAdd(bucket, static _ => new FinishedParts());
                if (finished.Add(id))
                {
                    // Not awaited. If the notification is lost, the bucket's leader finds out by itself.
                    _ = FinishAsync(bucket, finished);
                }
            }
        }
    }

    private Task<Vote>[] StartAll(ImmutableArray<(BucketId Bucket, PartId Id)> all, PartVerdict verdict, RequestClock clock)
    {
        // No caller waits for these commits, so each may share an append with the next command of its bucket.
        var mayWait = verdict == PartVerdict.Commit;
        var answers = new Task<Vote>[all.Length];
        using var scope = WakeupScope.Begin();
        for (var i = 0; i < answers.Length; i++)
        {
            answers[i] = participants.ResolveAsync(all[i].Bucket, new ResolveCommand(WallTime.Zero, all[i].Id, verdict), mayWait, Context, clock).AsTask();
        }

        return answers;
    }

    private async Task FinishAsync(BucketId bucket, FinishedParts finished)
    {
        await Task.Delay(FinishDelay, environment.Time);
        while (finished.Take() is { IsEmpty: false } taken)
        {
            using var clock = environment.StartClock(Context, CancellationToken.None);
            await participants.AskAsync(bucket, new ResolveCommand(WallTime.Zero, taken[0], PartVerdict.Ask, taken), waits: false, Context, clock);
        }
    }
}
