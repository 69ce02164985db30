using OrleansStore.Http.Budgets;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Http.Fronts;

/// <summary>Reserves memory before the store returns many records, for protocols whose responses cannot end early.</summary>
internal static class BudgetedReads
{
    // Most ranges fit into this, so they are read only once.
    private const int FirstAttemptBytes = 4 * 1024 * 1024;

    // The usual recipes for compare-and-set and for locks return no more records. They must not wait behind large readers.
    private const int FewRecords = 4;

    public static long SizeOf(IEnumerable<StoreRecord> records) => records.Sum(ReadRangeRequest.MemoryOf);

    /// <summary>Reads a range, and leaves its memory reserved in <see cref="Exchange.Answer"/>.</summary>
    /// <remarks>A range that outgrows its reservation is dropped and read again. Readers that waited with a part of their records could deadlock.</remarks>
    /// <param name="exchange">The request.</param>
    /// <param name="limit">The number of records that are wanted.</param>
    /// <param name="read">Reads the range with a value for <see cref="ReadRangeRequest.MaxMemoryBytes"/>.</param>
    /// <returns>The reply, which lacks records if they exceed <see cref="AnswerBudget.LargestAnswerBytes"/>.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the memory did not become free in time.</exception>
    public static async ValueTask<RangeReply> ReadRangeAsync(Exchange exchange, int limit, Func<long, ValueTask<RangeReply>> read)
    {
        var largest = exchange.Facade.Answers.LargestAnswerBytes;
        long bytes = limit > 1 && exchange.Answer.TryReserveSpare(FirstAttemptBytes) ? FirstAttemptBytes : AnswerLease.FreeBytes;
        while (true)
        {
            if (await TryReadAsync() is { } whole)
            {
                return whole;
            }

            await exchange.ReserveAnswerAsync(bytes);
        }

        // This is a separate method so that no incomplete reply stays alive during the wait.
        async ValueTask<RangeReply?> TryReadAsync()
        {
            var reply = await read(bytes);
            var size = SizeOf(reply.Records);
            if (reply.Status != ReadStatus.Found || !reply.More || reply.Records.Length >= limit || bytes >= largest)
            {
                exchange.Answer.Resize(size, mayRefuse: bytes == AnswerLease.FreeBytes);
                return reply;
            }

            var expected = size / Math.Max(reply.Records.Length, 1) * Math.Min(reply.Count, limit);
            bytes = Math.Min(Math.Max(2 * bytes, expected + (expected / 8)), largest);
            return null;
        }
    }

    /// <summary>Admits a transaction by the records that it may return. Once it is applied, its response can no longer be refused.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: there is no memory for them.</exception>
    public static ValueTask AdmitAsync(Exchange exchange, OrderedTransaction transaction) =>
        !transaction.ReturnsRecords ? default
        : transaction.AllSteps.Sum(MostRecordsOf) > FewRecords || exchange.Facade.Answers.IsOverdrawn
            ? exchange.ReserveAnswerAsync(OrderedTransaction.MaxResultBytes)
            : default;

    /// <summary>Reserves the memory of the records that an admitted transaction has returned.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.OutcomeUnknown"/>: the results of other writes have taken twice the budget.</exception>
    public static void Hold(Exchange exchange, OrderedTransaction transaction, WriteResult result)
    {
        if (!transaction.ReturnsRecords)
        {
            return;
        }

        // Transactions with few records are admitted without memory, so any number of them can find large values at once.
        var (bytes, answers) = (result.Ordered?.Steps.Sum(SizeOf) ?? 0, exchange.Facade.Answers);
        if (!transaction.IsReadOnly && bytes > AnswerLease.FreeBytes && answers.Used / 2 > answers.Capacity)
        {
            answers.CountRefused();
            throw new StoreException(
                ErrorCode.OutcomeUnknown, "The transaction has run, but the server has no memory for its results. Read its keys again.", isTransient: true);
        }

        exchange.Answer.Resize(bytes, mayRefuse: transaction.IsReadOnly);
    }

    private static long SizeOf(OrderedStepResult step) => SizeOf(step.Records) + step.Steps.Sum(SizeOf);

    private static long MostRecordsOf(OrderedStep step) =>
        step is not { Kind: OrderedStepKind.Read, Query.CountOnly: false } && (step.Options & PutOptions.ReturnPrevious) == 0 ? 0
        : step.Kind == OrderedStepKind.Put || step.Range.IsOneKey ? (step.Query.KeysOnly ? 0 : 1)
        : step.Query.Limit is > 0 and <= FewRecords ? step.Query.Limit
        : FewRecords + 1;
}
