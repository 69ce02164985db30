using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>The bytes of the conditions and key ranges of an ordered transaction.</summary>
/// <remarks>
/// <code>
/// little-endian
/// conditions   count 2 | condition each
/// condition    field 1, plus 128 if an alternative follows | range | operand | [condition]
/// operand      Value: operator 1, length 4, bytes | Lease: 0, or 1 and the lease id 16 | others: operator 1, number 8
/// range        namespace 4 | length 2, start | length 2, end
/// </code>
/// </remarks>
internal static class StepConditionCodec
{
    private const byte HasAlternative = 128;

    public static int Measure(KeyRange range) => sizeof(uint) + (2 * sizeof(ushort)) + range.Start.Length + range.End.Length;

    public static int Measure(ImmutableArray<StepCondition> conditions)
    {
        var bytes = sizeof(ushort);
        foreach (var first in conditions)
        {
            for (var condition = first; condition is not null; condition = condition.Alternative)
            {
                bytes += 2 + Measure(condition.Range) + condition.Field switch
                {
                    ConditionField.Value => sizeof(uint) + condition.Bytes.Length,
                    ConditionField.Lease => condition.Lease is null ? 0 : 16,
                    _ => sizeof(long),
                };
            }
        }

        return bytes;
    }

    public static void Write(ref SpanWriter writer, KeyRange range)
    {
        writer.Write(range.Namespace.Value);
        writer.Write((ushort)range.Start.Length);
        writer.Write(range.Start.Span);
        writer.Write((ushort)range.End.Length);
        writer.Write(range.End.Span);
    }

    public static void Write(ref SpanWriter writer, ImmutableArray<StepCondition> conditions)
    {
        writer.Write((ushort)conditions.Length);
        foreach (var first in conditions)
        {
            for (var condition = first; condition is not null; condition = condition.Alternative)
            {
                writer.Write((byte)((byte)condition.Field | (condition.Alternative is null ? 0 : HasAlternative)));
                Write(ref writer, condition.Range);
                WriteOperand(ref writer, condition);
            }
        }
    }

    public static KeyRange ReadRange(ref SpanReader reader, ReadOnlyMemory<byte> bytes) => new(
        new NamespaceId(reader.ReadUInt32("namespace")),
        TransactionCodec.TakeMemory(ref reader, bytes, reader.ReadUInt16("start length"), "start"),
        TransactionCodec.TakeMemory(ref reader, bytes, reader.ReadUInt16("end length"), "end"));

    public static ImmutableArray<StepCondition> ReadConditions(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var count = reader.ReadUInt16("condition count");
        reader.Require(count <= OrderedTransaction.MaxConditions, "condition count", count);
        if (count == 0)
        {
            return [];
        }

        var conditions = ImmutableArray.CreateBuilder<StepCondition>(count);
        for (var i = 0; i < count; i++)
        {
            conditions.Add(ReadCondition(ref reader, bytes, alternatives: 0));
        }

        return conditions.MoveToImmutable();
    }

    private static void WriteOperand(ref SpanWriter writer, StepCondition condition)
    {
        writer.Write(condition.Field != ConditionField.Lease ? (byte)condition.Operator : (byte)(condition.Lease is null ? 0 : 1));
        if (condition.Field == ConditionField.Value)
        {
            writer.Write((uint)condition.Bytes.Length);
            writer.Write(condition.Bytes.Span);
        }
        else if (condition.Field != ConditionField.Lease)
        {
            writer.Write((ulong)condition.Number);
        }
        else if (condition.Lease is { } lease)
        {
            writer.Write(lease.Value);
        }
    }

    private static StepCondition ReadCondition(ref SpanReader reader, ReadOnlyMemory<byte> bytes, int alternatives)
    {
        reader.Require(alternatives < OrderedTransaction.MaxConditions, "number of alternatives", alternatives);
        var mark = reader.ReadByte("condition field");
        var field = (ConditionField)(mark & ~HasAlternative);
        if (field > ConditionField.Count)
        {
            throw new UnknownCommandException($"This release does not support conditions on field {(byte)field}.");
        }

        var range = ReadRange(ref reader, bytes);
        var op = reader.ReadByte("operator");
        reader.Require(field != ConditionField.Lease || op <= 1, "presence of a lease", op);
        var condition = field switch
        {
            ConditionField.Value => StepCondition.Value(range, (CompareOperator)op, TransactionCodec.ReadValue(ref reader, bytes)),
            ConditionField.Lease => StepCondition.LeaseIs(range, op == 0 ? null : new LeaseId(reader.ReadUInt128("lease"))),
            _ => StepCondition.OfNumber(range, field, (CompareOperator)op, (long)reader.ReadUInt64("number")),
        };
        return mark < HasAlternative ? condition : condition.Or(ReadCondition(ref reader, bytes, alternatives + 1));
    }
}
