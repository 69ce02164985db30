using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;
using OrleansStore.Http.Fronts;
using OrleansStore.Http.Problems;
using OrleansStore.Service.Requests;

namespace OrleansStore.Consul.KeyValue;

/// <summary>Serves <c>/v1/txn</c>.</summary>
internal static class TransactionHandler
{
    private const int MaxOperations = 128;
    private const int MaxBodyBytes = 2 * 1024 * 1024;

    public static async Task RunAsync(ConsulCall call)
    {
        var operations = Read(await call.ReadBodyAsync(MaxBodyBytes));
        var steps = await PlanAsync(call, operations);
        var result = await CommitAsync(call, [.. steps.SelectMany(static each => each)], operations.Exists(static operation => operation.IsWrite));
        var (ordered, entries, errors, next) = (result.Ordered!, new List<KvEntry>(), new List<object>(), 0);
        foreach (var (i, operation) in operations.Index())
        {
            var own = ordered.Steps.Slice(next, steps[i].Length);
            next += own.Length;
            entries.AddRange(operation.EntriesOf(own));
            if (own.FirstOrDefault(static step => step.IsFailure) is { } failure)
            {
                errors.Add(new { OpIndex = i, What = operation.Explain(failure) });
            }
        }

        call.SetIndex(result.Revision.Value);
        if (errors.Count > 0)
        {
            await call.SendJsonAsync(new { Results = (object?)null, Errors = errors }, StatusCodes.Status409Conflict);
            return;
        }

        await call.SendJsonAsync(ordered.LacksRecords
            ? throw ConsulException.Failed("The transaction was applied, but its results are no longer available. Do not repeat it.")
            : new { Results = entries.Select(static entry => new { KV = entry }), Errors = (object?)null });
    }

    /// <summary>Performs steps. The result is either applied or rejected by its conditions.</summary>
    /// <exception cref="ProblemException">The store did not decide it.</exception>
    public static async ValueTask<WriteResult> CommitAsync(ConsulCall call, OrderedStep[] steps, bool isWrite, bool isRelease = false)
    {
        var transaction = new OrderedTransaction([.. steps]);
        await BudgetedReads.AdmitAsync(call.Exchange, transaction);
        var result = (await call.ExecuteAsync(new OrderedRequest(transaction) { IsRenewal = isRelease }, isWrite)).Result;
        BudgetedReads.Hold(call.Exchange, transaction, result);
        return result is { Status: WriteStatus.Applied or WriteStatus.PreconditionFailed, Ordered: not null }
            ? result
            : throw new ProblemException(ProblemDetails.Of(result, call.Exchange.Facade.Store.Shortage));
    }

    private static async ValueTask<List<OrderedStep[]>> PlanAsync(ConsulCall call, List<KvOperation> operations)
    {
        List<OrderedStep[]> steps = [];
        foreach (var operation in operations)
        {
            steps.Add(await operation.ToStepsWithResultAsync(call));
        }

        return steps.Sum(static each => each.Length) <= OrderedTransaction.MaxSteps
            ? steps
            : throw ConsulException.BadRequest($"Access rules split the transaction into more than {OrderedTransaction.MaxSteps} steps. Read longer prefixes.");
    }

    private static List<KvOperation> Read(byte[] body)
    {
        var operations = JsonFields.ParseList(body);
        if (operations.Count > MaxOperations)
        {
            throw new ConsulException(StatusCodes.Status413PayloadTooLarge, $"Transaction contains too many operations ({operations.Count} > {MaxOperations})");
        }

        return operations.ConvertAll(static operation =>
        {
            operation.Refuse("Node", "Service", "Check", "Session");
            return KvOperation.Read(operation.Object("KV"));
        });
    }
}
