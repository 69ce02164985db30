using OrleansStore.Service;

namespace OrleansStore.Simulation.Workloads;

/// <content>
/// Transactions between the keyspace and one that stays, while the first is deleted: the second must have all of each or nothing, as its caller was told.
/// </content>
internal sealed partial class SimTenant
{
    private const string Ledger = "ledger";
    private const int Bookings = 8;

    private async Task<List<(long Number, Task<WriteStatus> Status)>> BeginSpanningAsync()
    {
        List<(long, Task<WriteStatus>)> all = [];

        for (var i = 0; i < Bookings && !IsStopped; i++)
        {
            all.Add((++_lastNumber, BookAsync(_lastNumber)));
        }

        await World.Delay(World.Milliseconds(1_000));

        return all;
    }

    private async Task<WriteStatus> BookAsync(long number)
    {
        await World.Delay(World.Milliseconds(1_200));
        if (await FindAsync(Ledger) is not { } ledger)
        {
            return WriteStatus.Unavailable;
        }

        var puts = EntriesOf(number).Select(static key => Operation.Put(key, "booked"u8.ToArray())).ToArray();
        var call = ledger.WriteAsync(new Transaction([], [.. puts, puts[0].In(Name)]), default, new RequestContext(Timeout, Insider), CancellationToken.None)
            .AsTask();
        try
        {
            return await IsAnsweredAsync(call) ? (await call).Result.Status : WriteStatus.OutcomeUnknown;
        }
        catch (StoreException reason) when (reason.IsTransient)
        {
            return WriteStatus.OutcomeUnknown;
        }
        catch (StoreException reason) when (reason.Code is ErrorCode.KeyspaceNotFound or ErrorCode.KeyspaceDeleting)
        {
            return WriteStatus.KeyspaceDeleting;
        }
    }

    private async Task CheckSpanningAsync(List<(long Number, Task<WriteStatus> Status)> all)
    {
        foreach (var (number, answer) in all)
        {
            var status = await answer;
            Cluster.Reached($"transaction over keyspaces {status}");
            var found = await Task.WhenAll(EntriesOf(number).Select(IsBookedAsync));
            if (!Cluster.Faults.DriftIsBeyondBound
                && (found.Distinct().Count() > 1 || (status != WriteStatus.OutcomeUnknown && found[0] != (status == WriteStatus.Applied))))
            {
                Report($"a transaction with a keyspace that was deleted is {status}, and its other records are there: {string.Join(", ", found)}");
            }
        }
    }

    // It asks until it is answered: a key that stays locked keeps the run from ending.
    private async Task<bool> IsBookedAsync(StoreKey key)
    {
        for (; ; await World.Delay(TimeSpan.FromMilliseconds(200)))
        {
            var call = (await FindAsync(Ledger))?.ReadAsync(key, ReadConsistency.Linearizable, new RequestContext(Timeout, Insider), CancellationToken.None)
                .AsTask();
            if (call is not null && await IsAnsweredAsync(call) && (await call).Result is { Status: ReadStatus.Found or ReadStatus.NotFound } read)
            {
                return read.Record is not null;
            }
        }
    }

    private static StoreKey[] EntriesOf(long number) => [StoreKey.FromText($"debit-{number}"), StoreKey.FromText($"credit-{number}")];
}
