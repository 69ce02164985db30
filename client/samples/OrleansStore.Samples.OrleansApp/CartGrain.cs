using OrleansStore.Client;

namespace OrleansStore.Samples.OrleansApp;

/// <summary>Keeps its items in the store, which runs in the same silo. If the grain were active twice, neither copy would lose what the other wrote.</summary>
public sealed class CartGrain(IStore store) : Grain, ICartGrain
{
    /// <inheritdoc/>
    /// <remarks>
    /// A write that gets no answer may have happened, so repeating it could add the item twice. TransactAsync first asks the store for the outcome,
    /// and runs the function again only if the write never happens. If the store cannot be asked, it throws with the code OutcomeUnknown.
    /// </remarks>
    public async Task<int> AddAsync(string item) => await store.TransactAsync(async tx =>
    {
        var key = $"cart/{this.GetPrimaryKeyString()}";
        var items = await tx.GetAsync(key) is { } cart ? $"{cart.GetText()},{item}" : item;
        await tx.UpdateAsync(key, items);
        return items.Split(',').Length;
    });
}
