using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Tests.Access;

/// <summary>The records of an access table in memory. Every change passes through the stored form.</summary>
internal sealed class StoredTable
{
    private readonly Dictionary<StoreKey, StoreRecord> _records = [];

    public AccessTable Table { get; private set; } = AccessTable.Empty;

    public IReadOnlyCollection<StoreRecord> Records => _records.Values;

    public static StoreRecord RecordOf(StoreKey key, ReadOnlyMemory<byte> value) =>
        new() { Key = key, Value = value, ValueBytes = value.Length, CreateRevision = new(1), ModifyRevision = new(1), Version = 1 };

    public T Apply<T>(Func<AccessTable, TableChange<T>> plan)
    {
        var (result, writes) = plan(Table);
        Assert.InRange(writes.Length, 1, StoreLimits.MaxOperations - 1);
        foreach (var write in writes)
        {
            if (write.Kind == OperationKind.Delete)
            {
                Assert.True(_records.Remove(write.Key));
            }
            else
            {
                _records[write.Key] = RecordOf(write.Key, write.Value);
            }
        }

        Table = AccessRecords.ToTable(_records.Values);
        Assert.Equal(0, Table.UnreadableRecords);
        return result;
    }

    public ErrorCode Refusal<T>(Func<AccessTable, TableChange<T>> plan) => Assert.Throws<StoreException>(() => plan(Table)).Code;
}
