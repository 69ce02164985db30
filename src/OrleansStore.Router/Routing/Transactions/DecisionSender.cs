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

    // Every participant asks for the recovery of an attempt, and keeps asking. One run serves all of them.
    private readonly HashSet<(UInt128 Attempt, bool IsLate)> _recovering = [];
    private readonly Lock _gate = new();

    /// <summary>Resolves an attempt that its router has abandoned: queries the votes of the other participants, and sends the decision to all.</summary>
    public async ValueTask SettleAsync(BucketId bucket, PartSettlement settlement, CancellationToken cancellationToken)
    {
        var run = (settlement.Id.Attempt, settlement.IsLate);
        lock (_gate)
        {
            if (!_recovering.Add(run))
            {
                return;
            }
        }

        try
        {
            ImmutableArray<(BucketId Bucket, PartId Id)> others =
                [.. settlement.Others.Select(other => (other.Bucket, settlement.Id with { Made = other.Made }))];
            var verdict = settlement.IsCommitted ? PartVerdict.Commit : await FindVerdictAsync(others, settlement.IsLate, cancellationToken);
            if (verdict is { } found)
            {
                await SendAsync([(bucket, settlement.Id), .. others], found, cancellationToken);
            }
        }
        finally
        {
            lock (_gate)
            {
                _recovering.Remove(run);
            }
        }
    }

    /// <summary>Sends a decision to all participants at once.</summary>
    public async Task SendAsync(ImmutableArray<(BucketId Bucket, PartId Id)> all, PartVerdict verdict, CancellationToken cancellationToken = default)
    {
        using var clock = environment.StartClock(Context, cancellationToken);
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

    /// <summary>Queries the votes of the other participants, and forces the missing ones if the router's time is up.</summary>
    /// <remarks>It ends at the first answer that decides the attempt, because another bucket may be unreachable.</remarks>
    /// <returns>The decision; null if there is none yet.</returns>
    private async ValueTask<PartVerdict?> FindVerdictAsync(ImmutableArray<(BucketId, PartId)> others, bool isLate, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(Context, cancellationToken);
        clock.StartTimer();
        var votes = await Task.WhenAll(StartAll(others, isLate ? PartVerdict.Settle : PartVerdict.Ask, clock).Select(async answer =>
        {
            var status = (await answer).Status;
            if (status is VoteStatus.No or VoteStatus.Committed)
            {
                clock.End();
            }

            return status;
        }));
        var isCommitted = !votes.Contains(VoteStatus.None) || votes.Contains(VoteStatus.Committed);
        return votes.Contains(VoteStatus.No) ? PartVerdict.Abort : isCommitted ? PartVerdict.Commit : null;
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
