using OrleansStore.Files.Contents;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Transactions;

namespace OrleansStore.Files.Requests;

/// <summary>Finds the answer to an earlier attempt of a transaction that cannot be sent again, because it has changed the files that it had read.</summary>
/// <remarks>Each bucket remembers only the results of its own steps. A transaction with the same keys in the same order tells how to merge them.</remarks>
internal static class TransactionReplay
{
    /// <summary>Returns the first result; null if no attempt has one. No attempt that is still under way takes effect afterwards.</summary>
    /// <param name="scope">The request.</param>
    /// <param name="shape">A transaction with the caller's guards, and with steps on the keys of the first attempt.</param>
    /// <param name="id">The caller's id.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>A failed guard that is not one of the caller's has an index beyond them.</returns>
    public static async ValueTask<StoreReply<WriteResult>?> FindAsync(FileScope scope, Transaction shape, RequestId id, CancellationToken cancellationToken)
    {
        var plan = await WritePlanner.PlanAsync(scope.Router, shape, cancellationToken);
        List<OutcomeResult> outcomes = [];
        foreach (var steps in plan.Split?.Shares.Select(static share => share.Transaction) ?? [shape])
        {
            if (steps.Operations is not [var step, ..])
            {
                // The bucket only has guards, which the buckets with steps have waited for.
                outcomes.Add(new OutcomeResult(OutcomeStatus.Applied, new WriteResult(WriteStatus.Applied, Revision.None)));
                continue;
            }

            var store = step.Keyspace is null ? scope.Router.Service : await scope.Router.Service.OpenKeyspaceAsync(step.Keyspace, cancellationToken);
            outcomes.Add((await store.GetOutcomeAsync(step.Key, id, firstSent: null, scope.Records.Context, cancellationToken)).Result);
        }

        WriteResult result;
        if (outcomes.FindIndex(static outcome => outcome.Result is { Status: not (WriteStatus.Applied or WriteStatus.NotFound) }) is >= 0 and var refused)
        {
            result = outcomes[refused].Result!;
            result = plan.Split is null ? result
                : result.FailedGuard >= plan.Split.Shares[refused].Guards.Length ? result with { FailedGuard = shape.Guards.Length }
                : plan.Split.Explain(refused, result);
        }
        else if (outcomes.TrueForAll(static outcome => outcome.Result is not null))
        {
            result = plan.Split is { } split ? split.Merge([.. outcomes.Select((outcome, i) => Narrow(split, i, outcome.Result!))]) : outcomes[0].Result!;
        }
        else if (outcomes.Exists(static outcome => outcome.Status is OutcomeStatus.NeverApplied or OutcomeStatus.Expired))
        {
            return null;
        }
        else
        {
            result = new WriteResult(WriteStatus.OutcomeUnknown, Revision.None);
        }

        return new StoreReply<WriteResult>(plan.Bucket, id, result);
    }

    // A result from before a split also has the steps of the other half.
    private static WriteResult Narrow(SplitTransaction split, int share, WriteResult result) => split.ListFormerShares(split.Shares[share])
        .Where(former => former.Share.IndexesOf(result.Succeeded).Length == result.Operations.Length)
        .Select(former => split.Shares[share].Narrow(former.Share, result)).FirstOrDefault(result);
}
