using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Removes records with a prefix. The request is idempotent: its id ensures that each record is removed and counted once.</summary>
internal sealed class PrefixDeletionCall(IStoreRouter router, PrefixDeletion request) : GrainCall<PrefixDeletionResult, PrefixDeletionResult>
{
    protected override ValueTask<RouterAnswer<PrefixDeletionResult>> SendAsync(TimeSpan timeout) => router.DeletePrefixAsync(request, timeout);

    protected override Judgement<PrefixDeletionResult> Judge(PrefixDeletionResult answer, RouterAnswer<PrefixDeletionResult> whole) =>
        answer.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed
        ? Judgement<PrefixDeletionResult>.Decided(answer)
        : CommitCall.JudgeFailure<PrefixDeletionResult>(answer.Status, answer.RetryAfter);
}
