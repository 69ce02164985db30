using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Service.Routing.Claims;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Performs a cross-bucket transaction, retrying until an attempt commits or a bucket returns a final failure.</summary>
/// <remarks>
/// <para>All buckets vote concurrently. A bucket waits for the holders of its keys, and makes the younger transaction give way if that may be a deadlock.
/// </para>
/// <para>An attempt is aborted only if a bucket can never vote yes: its no is in its log, or no prepare request can reach it. A missing response is not
/// enough.</para>
/// <para>With two branches, each attempt presumes an outcome, and the objections of the participants correct it (<see cref="BranchChoice"/>).</para>
/// </remarks>
/// <param name="split">The transaction.</param>
/// <param name="identity">The identity that all attempts share.</param>
/// <param name="port">Reaches the buckets.</param>
internal sealed class TransactionRun(SplitTransaction split, RequestIdentity identity, ITransactionPort port)
{
    // How long the leaders of prepared buckets leave the decision to this router. The votes take one round trip, unless a prepare request is found waiting.
    private static readonly TimeSpan ResolveAfter = TimeSpan.FromMilliseconds(750);

    // The placeholder for a bucket to which nothing was sent.
    private static readonly Vote Unsent = new(VoteStatus.None, new WriteResult(WriteStatus.Unavailable, Revision.None));

    private readonly int _count = split.Shares.Length;
    private readonly BranchChoice _branch = new(split);

    // Null until a participant needs claims.
    private ClaimRun? _claims;

    // 1 once the abort of the current attempt has been sent.
    private int _isAborted;

    /// <inheritdoc cref="RequestContext.OmitsRevision"/>
    public bool OmitsRevision { get; init; }

    /// <summary>Performs the transaction.</summary>
    /// <param name="cancellationToken">Prevents further attempts. An attempt that has begun is finished.</param>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async ValueTask<WriteResult> RunAsync(CancellationToken cancellationToken)
    {
        var conflicts = 0;
        for (var attempt = 0; ; attempt++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var ids = BeginAttempt();
            var votes = await VoteTogetherAsync(ids);
            await SettleAsync(ids, votes);
            if (Array.TrueForAll(votes, static vote => vote.Status is VoteStatus.Yes or VoteStatus.Committed))
            {
                var revision = CommitOnlyWriterAsync(ids);
                port.SendDecision(split, ids, PartVerdict.Commit);
                return Merge(votes, await revision);
            }

            if (Array.TrueForAll(votes, static vote => vote.Status != VoteStatus.No && !IsDead(vote)))
            {
                // No bucket has refused, but some votes are unknown. The participants resolve the attempt themselves.
                return new WriteResult(WriteStatus.OutcomeUnknown, Revision.None);
            }

            Abort(ids);
            var isCorrected = _branch.TryCorrect(votes);
            if ((FindFinalResult(votes) ?? await ExplainAsync(votes, opensLeases: !isCorrected)) is { } result)
            {
                return result;
            }

            if (!isCorrected && Array.Exists(votes, NeedsClaims))
            {
                if (await AcquireClaimsAsync(votes) is { } failure)
                {
                    return Array.Exists(votes, IsDone) ? new WriteResult(WriteStatus.OutcomeUnknown, Revision.None) : failure;
                }

                isCorrected = true;
            }

            if (isCorrected && attempt == 0)
            {
                continue;
            }

            conflicts += isCorrected ? 0 : 1;
            if (!await port.PauseAsync(isCorrected ? 0 : conflicts - 1))
            {
                return Array.Exists(votes, IsDone) ? new WriteResult(WriteStatus.OutcomeUnknown, Revision.None) : port.Throttled;
            }
        }
    }

    private static bool IsDone(Vote vote) => vote is { Status: VoteStatus.No, Result.Status: WriteStatus.Applied };

    // No prepare request is in flight, so the bucket will never vote.
    private static bool IsDead(Vote vote) => vote.Status == VoteStatus.None && vote.Result.Status != WriteStatus.OutcomeUnknown;

    private static bool HasGivenWay(Vote vote) => vote is { Status: VoteStatus.None, Result.Status: WriteStatus.LockHeld };

    private static bool NeedsClaims(Vote vote) => vote.Result.Status == WriteStatus.ClaimsNeeded;

    private async ValueTask<WriteResult?> AcquireClaimsAsync(Vote[] votes)
    {
        foreach (var (share, vote) in split.Shares.Zip(votes).Where(static each => NeedsClaims(each.Second)))
        {
            var needed = NeededClaims.Of(vote.Result);
            var isWritten = (StoreKey key) =>
                split.Shares.Any(other => other.Bucket.Keyspace == share.Bucket.Keyspace && ClaimRun.Writes(other.Transaction, needed.Succeeded, key));
            if (await port.AcquireClaimsAsync(_claims ??= new ClaimRun(), share.Bucket, needed, isWritten.Invoke) is { } failure)
            {
                return failure;
            }
        }

        return null;
    }

    private WriteResult Merge(Vote[] votes, Revision revision) =>
        _branch.Rejection ?? split.Merge(Array.ConvertAll(votes, static vote => vote.Result), revision, _branch.Succeeded);

    private PartId[] BeginAttempt()
    {
        _isAborted = 0;
        var attempt = port.CreateAttempt();
        return [.. split.Shares.Select(share => new PartId(port.TimeOf(share.Bucket), attempt))];
    }

    private async ValueTask<Vote[]> VoteTogetherAsync(PartId[] ids)
    {
        var votes = new Task<Vote>[_count];

        // A bucket that seems out of reach is asked first, or the others would keep their keys locked while this one does not answer.
        if (FindOutOfReach() is { } doubtful)
        {
            votes[doubtful] = VoteAsync(ids, doubtful);
            if (await votes[doubtful] is { Status: VoteStatus.None } missing)
            {
                return [.. Enumerable.Range(0, _count).Select(i => i == doubtful ? missing : Unsent)];
            }
        }

        using (WakeupScope.Begin())
        {
            for (var i = 0; i < votes.Length; i++)
            {
                votes[i] ??= VoteAsync(ids, i);
            }
        }

        return await Task.WhenAll(votes);
    }

    private async Task<Vote> VoteAsync(PartId[] ids, int share)
    {
        var vote = await port.AskAsync(split.Shares[share], Prepare(ids, share), waits: true);
        if (HasGivenWay(vote) || NeedsClaims(vote) || vote is { Status: VoteStatus.No, IsObjection: false, Result.Status: WriteStatus.Throttled })
        {
            // The other votes may be waiting for a transaction that needs the keys of this one. A final failure lets them finish, so that it is ranked.
            Abort(ids);
        }

        return vote;
    }

    private void Abort(PartId[] ids)
    {
        if (Interlocked.Exchange(ref _isAborted, 1) == 0)
        {
            port.SendDecision(split, ids, PartVerdict.Abort);
        }
    }

    private int? FindOutOfReach()
    {
        for (var i = 0; i < _count; i++)
        {
            if (!port.IsInReach(split.Shares[i].Bucket))
            {
                return i;
            }
        }

        return null;
    }

    /// <summary>Forces a vote from each bucket whose vote is unknown, unless the attempt has already failed.</summary>
    private async ValueTask SettleAsync(PartId[] ids, Vote[] votes)
    {
        if (Array.Exists(votes, static vote => vote.Status == VoteStatus.No || IsDead(vote)))
        {
            return;
        }

        await Task.WhenAll(Enumerable.Range(0, _count).Where(i => votes[i].Status == VoteStatus.None).Select(async i =>
        {
            var forced = await port.AskAsync(split.Shares[i], new ResolveCommand(WallTime.Zero, ids[i], PartVerdict.Settle), waits: false);
            votes[i] = forced.Status == VoteStatus.None ? votes[i] : forced;
        }));
    }

    /// <summary>Commits the only part with changes, and returns their revision. A part has no revision before it is committed.</summary>
    /// <returns>No revision if several buckets change, or if the bucket does not answer in time. The transaction is committed in either case.</returns>
    private async Task<Revision> CommitOnlyWriterAsync(PartId[] ids)
    {
        if (OmitsRevision || split.OnlyWriter is not { } writer || _branch.Rejection is not null)
        {
            return Revision.None;
        }

        var share = split.Shares[writer];
        var vote = await port.AskAsync(share, new ResolveCommand(WallTime.Zero, ids[writer], PartVerdict.Commit), waits: false);
        if (vote is { Status: VoteStatus.Committed, Result.Status: not WriteStatus.Applied })
        {
            // Another request committed the part first. The bucket returns its remembered answer to a request that includes the part.
            vote = await port.AskAsync(share, Prepare(ids, writer), waits: false);
        }

        return vote is { Status: VoteStatus.Committed, Result.Status: WriteStatus.Applied } ? vote.Result.Revision : Revision.None;
    }

    private PrepareCommand Prepare(PartId[] ids, int share)
    {
        var others = ImmutableArray.CreateBuilder<Participant>(_count - 1);
        for (var i = 0; i < _count; i++)
        {
            if (i != share)
            {
                others.Add(new Participant(split.Shares[i].Bucket, ids[i].Made));
            }
        }

        var (bucket, steps) = (split.Shares[share].Bucket, split.Shares[share].Transaction);
        return new PrepareCommand(
            WallTime.Zero,
            new TransactionPart(ids[share], others.MoveToImmutable(), ResolveAfter, identity, steps.WithTickets(_claims?.TicketsFor(bucket.Keyspace, steps)))
            {
                Presumed = _branch.For(share),
                GivenContent = split.FindContent(split.Shares[share]),
            });
    }

    /// <summary>Returns the final failure, or the result of an earlier attempt that committed; null if the votes have neither.</summary>
    private WriteResult? FindFinalResult(Vote[] votes)
    {
        // Another request with this id may have had the same steps in some of the buckets.
        if (Array.FindIndex(votes, static vote => vote is { Status: VoteStatus.No, Result.Status: WriteStatus.IdempotencyMismatch }) is >= 0 and var other)
        {
            return split.Explain(other, votes[other].Result);
        }

        // An earlier plan of the request may have had other steps and buckets. Any bucket that remembers it has its whole answer.
        if (Array.FindIndex(votes, static vote => IsDone(vote) && vote.Result.Note is not null) is >= 0 and var planned)
        {
            return votes[planned].Result;
        }

        if (Array.Exists(votes, IsDone))
        {
            var revision = split.OnlyWriter is { } writer ? votes[writer].Result.Revision : Revision.None;
            return Array.TrueForAll(votes, IsDone)
                ? split.Merge(Array.ConvertAll(votes, static vote => vote.Result), revision, votes[0].Result.Succeeded)
                : null;
        }

        // With two branches, the buckets remember the failure of the whole transaction.
        return Enumerable.Range(0, _count)
            .Where(i => votes[i] is { Status: VoteStatus.No, IsObjection: false, Result.Status: not (WriteStatus.Throttled or WriteStatus.ClaimsNeeded) })
            .Where(i => split.Whole.HasOtherwise || votes[i].Result.Status != WriteStatus.LeaseEnded)
            .Select(i => split.Whole.HasOtherwise ? votes[i].Result with { Revision = Revision.None } : split.Explain(i, votes[i].Result))
            .MinBy(SplitTransaction.RankOf);
    }

    /// <summary>Removes the transient obstacles of an attempt. Returns the failure if one remains; null if another attempt may succeed.</summary>
    private async ValueTask<WriteResult?> ExplainAsync(Vote[] votes, bool opensLeases)
    {
        if (Array.Exists(votes, IsDone))
        {
            return null;
        }

        var refusals = await Task.WhenAll(votes.Select(async (vote, i) =>
            opensLeases && vote is { Status: VoteStatus.No, Result.Status: WriteStatus.LeaseEnded } ? await OpenLeasesAsync(split.Shares[i]) : null));
        for (var i = 0; i < votes.Length; i++)
        {
            var (bucket, vote) = (split.Shares[i].Bucket, votes[i]);
            if (refusals[i] is { Status: WriteStatus.LeaseEnded } ended && split.Whole.HasOtherwise)
            {
                // The lease counts only if its branch is taken, which the next attempt confirms.
                _branch.PresumeFailure(i, ended);
            }
            else if (refusals[i] is { } refusal)
            {
                return refusal;
            }
            else if (vote is { Status: VoteStatus.None, Result.Status: WriteStatus.RequestExpired })
            {
                port.LearnTime(bucket, vote.Time);
            }
            else if (IsDead(vote) && !HasGivenWay(vote) && !NeedsClaims(vote) && !ReferenceEquals(vote, Unsent))
            {
                return split.Explain(i, vote.Result);
            }
        }

        return null;
    }

    private ValueTask<WriteResult?> OpenLeasesAsync(TransactionShare share) =>
        port.OpenLeasesAsync(share with { Transaction = new Transaction([], share.Transaction.BranchOf(_branch.Succeeded), StoreLimits.MaxValueBytes) });
}
