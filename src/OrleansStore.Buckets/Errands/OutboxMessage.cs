using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Errands;

/// <summary>
/// An outbox message: changes that one bucket must make in another. It is stored as a record until the target confirms it.
/// </summary>
/// <remarks>
/// The value of the record:
/// <code>
/// mark of the previous message 16, 0 for none | mark 16 | a transaction without guards (TransactionCodec)
/// </code>
/// </remarks>
/// <param name="Record">The record.</param>
internal readonly record struct OutboxMessage(PackedRecord Record)
{
    public StoreKey Key => new(Record.Namespace, Record.Key);

    public ErrandMark Previous => ErrandMark.Read(Record.Value.Span);

    public ErrandMark Mark => ErrandMark.Read(Record.Value.Span[ErrandMark.Bytes..]);

    public ImmutableArray<Operation> Operations => TransactionCodec.Decode(Record.Value[(2 * ErrandMark.Bytes)..]).Operations;

    public static byte[] Encode(ErrandMark previous, ErrandMark mark, ImmutableArray<Operation> operations)
    {
        var transaction = new Transaction([], operations, StoreLimits.MaxValueBytes);
        var value = new byte[(2 * ErrandMark.Bytes) + TransactionCodec.Measure(transaction)];
        previous.Write(value);
        mark.Write(value.AsSpan(ErrandMark.Bytes));
        TransactionCodec.Write(transaction, value.AsSpan(2 * ErrandMark.Bytes));
        return value;
    }

    /// <summary>Encodes the same message with a different predecessor.</summary>
    public byte[] EncodeBehind(ErrandMark previous)
    {
        var value = Record.Value.ToArray();
        previous.Write(value);
        return value;
    }
}
