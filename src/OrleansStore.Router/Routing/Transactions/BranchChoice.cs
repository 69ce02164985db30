using OrleansStore.Buckets.Parts;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>Chooses the outcome that the next attempt presumes, from the objections to earlier ones.</summary>
/// <remarks>Safety does not depend on this choice, because an attempt commits only if the participants confirm its presumption under their locks.</remarks>
internal sealed class BranchChoice(SplitTransaction split)
{
    // The share that has reported a false guard.
    private int? _falseGuard;
    private (int Share, BranchFailure Own, BranchFailure Whole, IndexRefusal? Details)? _failure;

    /// <summary>Whether all guards are presumed to hold.</summary>
    public bool Succeeded => _falseGuard is null;

    /// <summary>The result if the branch is presumed to fail; otherwise null.</summary>
    public WriteResult? Rejection => _failure is { } failure ? failure.Whole.ToResult(Revision.None) with { Refusal = failure.Details } : null;

    public Presumption For(int share) => new(!Succeeded, _falseGuard == share, _failure?.Whole, _failure?.Share == share ? _failure?.Own : null);

    /// <summary>Adopts the objections to an attempt. An unknown lease is left to the caller, which may be able to register it.</summary>
    /// <returns>Whether the presumption has changed.</returns>
    public bool TryCorrect(Vote[] votes)
    {
        var objections = Enumerable.Range(0, votes.Length).Where(i => votes[i].IsObjection).ToLookup(i => votes[i].Result.Status);
        if (objections.Contains(WriteStatus.PreconditionFailed))
        {
            (_falseGuard, _failure) = (objections[WriteStatus.PreconditionFailed].First(), null);
        }
        else if (objections.Contains(WriteStatus.Throttled))
        {
            (_falseGuard, _failure) = (null, null);
        }
        else if (objections.Count > 0 && !objections.Contains(WriteStatus.LeaseEnded))
        {
            var first = objections.SelectMany(static shares => shares).MinBy(i => SplitTransaction.RankOf(split.Explain(i, votes[i].Result, Succeeded)));
            PresumeFailure(first, votes[first].Result);
        }
        else
        {
            return false;
        }

        return true;
    }

    public void PresumeFailure(int share, WriteResult failure) =>
        _failure = (share, BranchFailure.Of(failure), BranchFailure.Of(split.Explain(share, failure, Succeeded)), failure.Refusal);
}
