using System.Buffers.Binary;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>Encodes the guards and operations that only extended transactions have. These bytes follow the kind and the key.</summary>
/// <remarks>
/// <code>
/// little-endian
/// Compare, CompareRange   field 1 | operator 1 | Value, Lease: length 4, bytes | other fields: number 8
///                         a lease has 16 bytes, big-endian, or none
/// Get                     nothing
/// GetRange                limit 2 (0..1,000)
/// DeleteRange             limit 2 (1..500)
/// Increment               by 8 | min 8 | max 8
/// </code>
/// </remarks>
internal static class StepCodec
{
    public static int Measure(Guard guard) => 2 + (HasBytes(guard.Field) ? sizeof(uint) + guard.Value.Length : sizeof(ulong));

    public static int Measure(Operation operation) => operation.Kind switch
    {
        OperationKind.GetRange or OperationKind.DeleteRange => sizeof(ushort),
        OperationKind.Increment => 3 * sizeof(long),
        _ => 0,
    };

    public static void Write(ref SpanWriter writer, Guard guard)
    {
        if (guard.Kind is not (GuardKind.Compare or GuardKind.CompareRange))
        {
            return;
        }

        writer.Write((byte)guard.Field);
        writer.Write((byte)guard.Operator);
        if (HasBytes(guard.Field))
        {
            writer.Write((uint)guard.Value.Length);
            writer.Write(guard.Value.Span);
        }
        else
        {
            writer.Write(guard.Number);
        }
    }

    public static void Write(ref SpanWriter writer, Operation operation)
    {
        if (operation.Kind is OperationKind.GetRange or OperationKind.DeleteRange)
        {
            writer.Write((ushort)operation.Limit);
        }
        else if (operation.Kind == OperationKind.Increment)
        {
            writer.Write((ulong)operation.By);
            writer.Write((ulong)operation.Min);
            writer.Write((ulong)operation.Max);
        }
    }

    /// <exception cref="ArgumentException">The bytes break a rule of requests.</exception>
    public static Guard ReadGuard(ref SpanReader reader, ReadOnlyMemory<byte> bytes, GuardKind kind, StoreKey key)
    {
        var field = (CompareField)reader.ReadByte("field");
        var op = (CompareOperator)reader.ReadByte("operator");
        var isRange = kind == GuardKind.CompareRange;
        Guard guard;
        if (field > CompareField.Holders)
        {
            throw new UnknownCommandException($"Compares of field {(byte)field} are not known to this version.");
        }

        if (field == CompareField.Lease)
        {
            var id = TransactionCodec.ReadValue(ref reader, bytes);
            reader.Require(id.Length is 0 or 16, "length of a lease", id.Length);
            var lease = id.IsEmpty ? (LeaseId?)null : new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(id.Span));
            guard = isRange ? Guard.CompareRangeLease(key, op, lease) : Guard.CompareLease(key, op, lease);
        }
        else if (field == CompareField.Value)
        {
            var value = TransactionCodec.ReadValue(ref reader, bytes);
            guard = isRange ? Guard.CompareRange(key, op, value) : Guard.Compare(key, op, value);
        }
        else
        {
            var number = reader.ReadUInt64("number");
            guard = isRange ? Guard.CompareRange(key, field, op, number) : Guard.Compare(key, field, op, number);
        }

        // A guard that an older kind can express must use that kind's encoding, so that the encoding is unique.
        reader.Require(guard.Kind == kind, "guard kind for its content", (long)kind);
        return guard;
    }

    private static bool HasBytes(CompareField field) => field is CompareField.Value or CompareField.Lease;

    /// <exception cref="ArgumentException">The bytes break a rule of requests.</exception>
    public static Operation ReadOperation(ref SpanReader reader, OperationKind kind, StoreKey key)
    {
        switch (kind)
        {
            case OperationKind.Get:
                return Operation.Get(key);
            case OperationKind.GetRange:
                var limit = reader.ReadUInt16("limit");
                return limit == 0 ? Operation.CountRange(key) : Operation.GetRange(key, limit);
            case OperationKind.DeleteRange:
                return Operation.DeleteRange(key, reader.ReadUInt16("limit"));
            case OperationKind.Increment:
                var by = (long)reader.ReadUInt64("increment");
                var min = (long)reader.ReadUInt64("least sum");
                return Operation.Increment(key, by, min, (long)reader.ReadUInt64("greatest sum"));
            default:
                return Operation.Delete(key);
        }
    }
}
