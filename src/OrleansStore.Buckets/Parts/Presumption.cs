namespace OrleansStore.Buckets.Parts;

/// <summary>The outcome that one attempt presumes for a transaction with two branches, and the facts that one participant must confirm for it.</summary>
/// <remarks>
/// The default value presumes that all guards hold and the first branch is applied.
/// <para>The fingerprint omits the presumption, so a retry finds the remembered result whichever branch it presumes.</para>
/// </remarks>
/// <param name="TakesOtherwise">Whether the second branch is taken. If not, each participant confirms that its guards hold.</param>
/// <param name="HasFalseGuard">Whether this participant confirms that one of its guards is false.</param>
/// <param name="Rejection">The failure of the branch, which a commit records in place of any change. Its step is an index into the whole branch.</param>
/// <param name="OwnFailure">The same failure with the index in the share, if this participant confirms it.</param>
internal readonly record struct Presumption(bool TakesOtherwise, bool HasFalseGuard, BranchFailure? Rejection, BranchFailure? OwnFailure);

/// <summary>The reason that the steps of a branch cannot be performed.</summary>
/// <param name="Status">The status of the transaction.</param>
/// <param name="Step">The index of the increment that fails; null for other failures.</param>
internal readonly record struct BranchFailure(WriteStatus Status, int? Step)
{
    public static BranchFailure Of(WriteResult result) => new(result.Status, result.FailedStep);

    public WriteResult ToResult(Revision revision) => new(Status, revision) { FailedStep = Step };
}
