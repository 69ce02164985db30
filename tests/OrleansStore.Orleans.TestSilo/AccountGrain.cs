using Orleans.Concurrency;
using Orleans.Transactions.Abstractions;

namespace OrleansStore.Orleans.TestSilo;

/// <summary>An account whose entries are changed in Orleans transactions.</summary>
[Alias("test.account")]
public interface IAccountGrain : IGrainWithIntegerKey
{
    /// <summary>Adds an entry to this account and to all with lower keys. A negative entry aborts the transaction at the last account.</summary>
    [Alias("book"), Transaction(TransactionOption.CreateOrJoin)]
    Task BookAsync(int entry);

    /// <summary>Reads the entries of this account and of all with lower keys.</summary>
    [Alias("read"), Transaction(TransactionOption.CreateOrJoin)]
    Task<int[][]> ReadAsync();
}

[Reentrant]
internal sealed class AccountGrain([TransactionalState("entries")] ITransactionalState<List<int>> entries) : Grain, IAccountGrain
{
    private IAccountGrain? Next => this.GetPrimaryKeyLong() is > 0 and var key ? GrainFactory.GetGrain<IAccountGrain>(key - 1) : null;

    public async Task BookAsync(int entry)
    {
        await entries.PerformUpdate(list => list.Add(entry));
        await (Next?.BookAsync(entry) ?? Task.CompletedTask);
        ArgumentOutOfRangeException.ThrowIfNegative(entry);
    }

    public async Task<int[][]> ReadAsync() => [await entries.PerformRead(list => list.ToArray()), .. Next is { } next ? await next.ReadAsync() : []];
}
