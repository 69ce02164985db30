using Orleans.Concurrency;
using Orleans.Transactions.Abstractions;

namespace OrleansStore.Samples.TwoClusters;

[Alias("sample.account")]
internal interface IAccountGrain : IGrainWithStringKey
{
    /// <summary>Changes both accounts or neither, and returns the new balance.</summary>
    [Alias("pay"), Transaction(TransactionOption.Create)]
    Task<int> PayAsync(string payee, int amount);

    [Alias("deposit"), Transaction(TransactionOption.Join)]
    Task DepositAsync(int amount);
}

/// <summary>Orleans keeps transactional state in the default grain storage.</summary>
[Reentrant]
internal sealed class AccountGrain([TransactionalState("balance")] ITransactionalState<Balance> balance) : Grain, IAccountGrain
{
    public async Task<int> PayAsync(string payee, int amount)
    {
        await GrainFactory.GetGrain<IAccountGrain>(payee).DepositAsync(amount);
        return await balance.PerformUpdate(state => state.Amount >= amount
            ? state.Amount -= amount
            : throw new InvalidOperationException($"The balance {state.Amount} is less than {amount}."));
    }

    public Task DepositAsync(int amount) => balance.PerformUpdate(state => state.Amount += amount);
}

[GenerateSerializer, Alias("sample.balance")]
internal sealed class Balance
{
    [Id(0)]
    public int Amount { get; set; } = 100;
}
