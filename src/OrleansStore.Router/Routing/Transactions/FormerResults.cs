using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Finds the result of a request that was decided before a split divided its keys. It changes nothing. Safe for concurrent use.</summary>
/// <remarks>
/// The halves with its keys remember the result, but under the fingerprint of the undivided share. So each bucket is offered the shares that its ancestors
/// would have had, as parts of an attempt whose voting period is long over. Such a part is never prepared, but it gets the remembered result if its
/// fingerprint matches.
/// </remarks>
internal sealed class FormerResults(ParticipantCaller participants)
{
    private static readonly PartId Expired = new(new WallTime(1), UInt128.One);
    private static readonly WriteResult Unknown = new(WriteStatus.OutcomeUnknown, Revision.None);

    /// <returns>The result, a mismatch, or an unknown outcome; null if no bucket remembers the id.</returns>
    public async Task<WriteResult?> FindAsync(SplitTransaction split, RequestIdentity id, RequestContext context, RequestClock clock)
    {
        try
        {
            return Combine(split, await Task.WhenAll(split.Shares.Select(share => AskAsync(split, share, id, context, clock))));
        }
        catch (BucketSplitException)
        {
            return await FindAsync(split.PlanAgain(), id, context, clock);
        }
    }

    private async Task<Remembered?> AskAsync(SplitTransaction split, TransactionShare share, RequestIdentity id, RequestContext context, RequestClock clock)
    {
        var identity = new RequestIdentity(id.Id) { IsPerSlot = id.IsPerSlot };
        foreach (var (former, content) in split.ListFormerShares(share))
        {
            var part = new TransactionPart(Expired, [new(share.Bucket, Expired.Made)], TimeSpan.Zero, identity, former.Transaction) { GivenContent = content };
            var vote = await participants.AskAsync(share, participants.Track(new PrepareCommand(WallTime.Zero, part), waits: true), context, clock);
            if (vote.Result.Status != WriteStatus.IdempotencyMismatch)
            {
                return (vote.Status, vote.Result.Status) switch
                {
                    (VoteStatus.None, WriteStatus.RequestExpired) => null,
                    (VoteStatus.No, not (WriteStatus.RequestExpired or WriteStatus.Throttled)) => new Remembered(former, vote.Result),
                    _ => new Remembered(former, Unknown),
                };
            }
        }

        return new Remembered(share, new WriteResult(WriteStatus.IdempotencyMismatch, Revision.None));
    }

    private static WriteResult? Combine(SplitTransaction split, Remembered?[] answers)
    {
        var known = answers.OfType<Remembered>().ToList();
        if (known.Find(static each => each.Result.Note is not null) is { } planned)
        {
            return planned.Result;
        }

        if (known.Count(static each => each.IsApplied) == answers.Length)
        {
            // The changes have a revision if one bucket had them all.
            var writer = known.Find(each => !each.Share.Transaction.IsReadOnly && CountChanges(each.Share.Transaction) == CountChanges(split.Whole));
            var results = known.Select((each, i) => split.Shares[i].Narrow(each.Share, each.Result));
            return split.Merge([.. results], writer?.Result.Revision ?? default, known[0].Result.Succeeded);
        }

        // With two branches, the buckets remember the failure of the whole transaction.
        var failures = known.Where(static each => !each.IsApplied && each.Result.Status != WriteStatus.OutcomeUnknown)
            .Select(each => split.Whole.HasOtherwise ? each.Result : each.Share.Explain(each.Result, succeeded: true)).ToList();
        return known.Count == 0 ? null
            : failures.Find(static each => each.Status == WriteStatus.IdempotencyMismatch) ?? failures.MinBy(SplitTransaction.RankOf) ?? Unknown;
    }

    private static int CountChanges(Transaction transaction) => transaction.AllOperations.Count(static step => !step.IsRead);

    private sealed record Remembered(TransactionShare Share, WriteResult Result)
    {
        public bool IsApplied => Result.Status is WriteStatus.Applied or WriteStatus.NotFound;
    }
}
