using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Translates the results of applied steps into responses. Pure.</summary>
internal static class Responses
{
    public static PutResponse OfPut(OrderedStepResult step, ResponseHeader header) =>
        new() { Header = header, PrevKv = step.Records is [var previous] ? Translation.KeyValueOf(previous) : null };

    public static DeleteRangeResponse OfDelete(OrderedStepResult step, ResponseHeader header) =>
        new() { Header = header, Deleted = step.Count, PrevKvs = { step.Records.Select(static record => Translation.KeyValueOf(record)) } };

    /// <param name="request">The transaction, which may be nested.</param>
    /// <param name="step">Its result.</param>
    /// <param name="whole">The result of the outermost transaction.</param>
    /// <param name="header">The header of the response.</param>
    public static TxnResponse OfTxn(TxnRequest request, OrderedStepResult step, WriteResult whole, ResponseHeader header)
    {
        var response = new TxnResponse { Header = header, Succeeded = step.Outcome == StepOutcome.Then };
        var branch = response.Succeeded ? request.Success : request.Failure;
        for (var i = 0; i < branch.Count; i++)
        {
            var result = step.Steps[i];
            var inner = new ResponseHeader { Revision = Translation.NumberOf(whole.Ordered!.RevisionOf(result, whole.Revision)) };
            response.Responses.Add(branch[i] switch
            {
                { RequestRange: not null } => new ResponseOp { ResponseRange = OfRead(result, inner) },
                { RequestPut: not null } => new ResponseOp { ResponsePut = OfPut(result, inner) },
                { RequestDeleteRange: not null } => new ResponseOp { ResponseDeleteRange = OfDelete(result, inner) },
                var nested => new ResponseOp { ResponseTxn = OfTxn(nested.RequestTxn, result, whole, new ResponseHeader()) },
            });
        }

        return response;
    }

    private static RangeResponse OfRead(OrderedStepResult step, ResponseHeader header) =>
        new() { Header = header, Count = step.Count, More = step.HasMore, Kvs = { step.Records.Select(static record => Translation.KeyValueOf(record)) } };
}
