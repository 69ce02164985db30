using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Http.Fronts;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Requests;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Serves the calls that can change keys. Each is one ordered transaction.</summary>
internal static class KeyValueHandler
{
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public static async ValueTask<PutResponse> PutAsync(EtcdCall call, PutRequest request)
    {
        var result = await PerformAsync(call, request, Steps.Of(request));
        var step = result.Ordered!.Steps[0];

        // Outside a transaction, etcd reports a missing lease before a missing key.
        if (step.Outcome == StepOutcome.KeyNotFound && request.Lease != 0
            && (await call.ExecuteAsync(new GetLeaseRequest(LocalLease.IdOf(request.Lease)))).Status == CoordinationStatus.NotFound)
        {
            throw EtcdErrors.LeaseNotFound();
        }

        return Responses.OfPut(RequireApplied(result), call.Header(result.Revision));
    }

    public static async ValueTask<DeleteRangeResponse> DeleteAsync(EtcdCall call, DeleteRangeRequest request)
    {
        var result = await PerformAsync(call, request, Steps.Of(request));
        if (!IsTooLarge(result))
        {
            return Responses.OfDelete(RequireApplied(result), call.Header(result.Revision));
        }

        var whole = await PerformLargeAsync(call, new TxnRequest { Success = { new RequestOp { RequestDeleteRange = request } } });
        var response = whole.Responses[0].ResponseDeleteRange;
        response.Header = whole.Header;
        return response;
    }

    public static async ValueTask<TxnResponse> TxnAsync(EtcdCall call, TxnRequest request)
    {
        var step = Steps.Of(request, EtcdLimits.MaxSteps);
        DuplicateKeys.Refuse(request);
        var result = await PerformAsync(call, request, step);
        return IsTooLarge(result)
            ? await PerformLargeAsync(call, request)
            : Responses.OfTxn(request, RequireApplied(result), result, call.Header(result.Revision));
    }

    public static async ValueTask<CompactionResponse> CompactAsync(EtcdCall call, CompactionRequest request)
    {
        var step = request.Revision > 0 ? OrderedStep.Compact(Translation.RevisionOf(request.Revision)) : throw EtcdErrors.Compacted();
        var result = await PerformAsync(call, request, step);
        RequireApplied(result);
        return new CompactionResponse { Header = call.Header(result.Revision) };
    }

    /// <returns>A result that has the outcomes of the steps.</returns>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private static async ValueTask<WriteResult> PerformAsync(EtcdCall call, IMessage request, OrderedStep step)
    {
        if (request.CalculateSize() > EtcdLimits.MaxWriteBytes)
        {
            throw EtcdErrors.RequestTooLarge();
        }

        var transaction = TransactionOf(step);
        await BudgetedReads.AdmitAsync(call.Exchange, transaction);
        if (!transaction.IsReadOnly)
        {
            call.Exchange.MarkProposed();
        }

        var result = (await call.ExecuteAsync(new OrderedRequest(transaction))).Result;
        OwnWrites.Of(call).Add(result.Revision);
        BudgetedReads.Hold(call.Exchange, transaction, result);
        return result.Ordered is null ? throw EtcdErrors.Of(result) : result;
    }

    private static bool IsTooLarge(WriteResult result) =>
        result.Status != WriteStatus.Applied && result.Ordered!.Failures().All(static step => step.Outcome == StepOutcome.TooLarge);

    private static Task<TxnResponse> PerformLargeAsync(EtcdCall call, TxnRequest request) => new LargeResults(call).RunAsync(request, async bare =>
    {
        var result = await PerformAsync(call, request, Steps.Of(bare, EtcdLimits.MaxSteps));
        return (Responses.OfTxn(bare, RequireApplied(result), result, call.Header(result.Revision)), result.Ordered!.HasChanged);
    });

    private static OrderedTransaction TransactionOf(OrderedStep step)
    {
        try
        {
            return new OrderedTransaction([step]);
        }
        catch (ArgumentException)
        {
            // etcd limits each branch, but the store also limits all nested branches together.
            throw EtcdErrors.TooManySteps();
        }
    }

    /// <returns>The result of the only step.</returns>
    private static OrderedStepResult RequireApplied(WriteResult result)
    {
        var ordered = result.Ordered!;
        if (result.Status != WriteStatus.Applied)
        {
            // etcd checks all puts before any read.
            throw ErrorOf(ordered.Failures().OrderBy(static step => step.Outcome is not (StepOutcome.KeyNotFound or StepOutcome.LeaseNotFound)).First());
        }

        return ordered.LacksRecords
            ? throw EtcdErrors.Of(StatusCode.DataLoss, "etcdserver: the request was applied, but the records that it read were lost in a failover")
            : ordered.Steps[0];
    }

    private static RpcException ErrorOf(OrderedStepResult failure) => failure.Outcome switch
    {
        StepOutcome.KeyNotFound => EtcdErrors.KeyNotFound(),
        StepOutcome.LeaseNotFound => EtcdErrors.LeaseNotFound(),
        StepOutcome.Compacted => EtcdErrors.Compacted(),
        StepOutcome.FutureRevision => EtcdErrors.FutureRevision(),
        _ => EtcdErrors.ResponseTooLarge(
            $"the request examines more than {OrderedTransaction.MaxVisitedRecords} keys, or its lease has too many, " +
            $"or it keeps more than {StoreLimits.MaxTransactionBytes} bytes of values with ignore_value. Nothing was changed"),
    };
}
