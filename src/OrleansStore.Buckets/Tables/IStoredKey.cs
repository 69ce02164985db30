using OrleansStore.Buckets.Map;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Tables;

/// <summary>The key of a <see cref="LayeredTree{TKey}"/>. It also says how the items are stored in tables.</summary>
internal interface IStoredKey : IItemKey
{
    static abstract TableSection Section { get; }

    /// <summary>Whether another tree owns the items. An item that is read from the tables of an index ends after its key.</summary>
    static abstract bool IsIndex { get; }

    /// <summary>Whether an item is never moved to tables. This depends only on its key.</summary>
    static virtual bool StaysInMemory(byte[] item) => false;

    /// <summary>Whether an item that a sweep has changed still belongs to the tree.</summary>
    static virtual bool Includes(byte[] item) => true;

    /// <summary>Returns the whole of an item in memory, which may have left some of its bytes in the tables.</summary>
    static virtual byte[] Complete(byte[] item, ITableSet tables) => item;
}
