using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>The bytes of an <see cref="OrderedTransaction"/>. Each transaction has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// little-endian
/// steps         count 2 | step each
/// step          kind 1 | required conditions (StepConditionCodec) | body
/// Put           options 1 | upper flags 4 | put (TransactionCodec)
/// Delete        returns previous 1 | range (StepConditionCodec)
/// Read          range | options 1: bit 0 count only, bit 1 keys only, bit 2 descending | order 1 | limit 8
///               | lowest and highest create revision 8 each | lowest and highest modify revision 8 each | revision to read 8
/// If            conditions | steps | steps of the second branch
/// Check         nothing
/// EndLease      lease id 16
/// EndLeasesOf   range
/// Compact, LiftRevision   revision 8
/// </code>
/// </remarks>
internal static class OrderedTransactionCodec
{
    private const byte CountOnly = 1;
    private const byte KeysOnly = 2;
    private const byte Descending = 4;
    private const int QueryBytes = 2 + (6 * sizeof(long));

    public static int Measure(OrderedTransaction transaction)
    {
        var bytes = sizeof(ushort);
        foreach (var step in transaction.AllSteps)
        {
            bytes += 1 + StepConditionCodec.Measure(step.Requires) + step.Kind switch
            {
                OrderedStepKind.Put => 1 + sizeof(uint) + TransactionCodec.MeasureOperation(step.Write!),
                OrderedStepKind.Delete => 1 + StepConditionCodec.Measure(step.Range),
                OrderedStepKind.Read => StepConditionCodec.Measure(step.Range) + QueryBytes,
                OrderedStepKind.If => StepConditionCodec.Measure(step.Conditions) + (2 * sizeof(ushort)),
                OrderedStepKind.Check => 0,
                OrderedStepKind.EndLease => 16,
                OrderedStepKind.EndLeasesOf => StepConditionCodec.Measure(step.Range),
                _ => sizeof(ulong),
            };
        }

        return bytes;
    }

    public static void Write(ref SpanWriter writer, OrderedTransaction transaction) => WriteSteps(ref writer, transaction.Steps);

    /// <param name="reader">A reader of <paramref name="bytes"/>.</param>
    /// <param name="bytes">The memory that the keys and values of the result refer to.</param>
    /// <exception cref="ArgumentException">The bytes break a rule of transactions.</exception>
    public static OrderedTransaction Read(ref SpanReader reader, ReadOnlyMemory<byte> bytes) => new(ReadSteps(ref reader, bytes, depth: 0));

    private static void WriteSteps(ref SpanWriter writer, ImmutableArray<OrderedStep> steps)
    {
        writer.Write((ushort)steps.Length);
        foreach (var step in steps)
        {
            writer.Write((byte)step.Kind);
            StepConditionCodec.Write(ref writer, step.Requires);
            WriteBody(ref writer, step);
        }
    }

    private static void WriteBody(ref SpanWriter writer, OrderedStep step)
    {
        switch (step.Kind)
        {
            case OrderedStepKind.Put:
                writer.Write((byte)step.Options);
                writer.Write(step.UpperFlags);
                TransactionCodec.WriteOperation(ref writer, step.Write!);
                break;
            case OrderedStepKind.Delete:
                writer.Write((byte)step.Options);
                StepConditionCodec.Write(ref writer, step.Range);
                break;
            case OrderedStepKind.Read:
                StepConditionCodec.Write(ref writer, step.Range);
                WriteQuery(ref writer, step.Query);
                break;
            case OrderedStepKind.If:
                StepConditionCodec.Write(ref writer, step.Conditions);
                WriteSteps(ref writer, step.Then);
                WriteSteps(ref writer, step.Otherwise);
                break;
            case OrderedStepKind.EndLease:
                writer.Write(step.Lease!.Value.Value);
                break;
            case OrderedStepKind.EndLeasesOf:
                StepConditionCodec.Write(ref writer, step.Range);
                break;
            case OrderedStepKind.Compact or OrderedStepKind.LiftRevision:
                writer.Write(step.Revision.Value);
                break;
        }
    }

    private static void WriteQuery(ref SpanWriter writer, RangeQuery query)
    {
        writer.Write((byte)((query.CountOnly ? CountOnly : 0) | (query.KeysOnly ? KeysOnly : 0) | (query.Descending ? Descending : 0)));
        writer.Write((byte)query.OrderBy);
        writer.Write((ulong)query.Limit);
        writer.Write((ulong)query.MinCreateRevision);
        writer.Write((ulong)query.MaxCreateRevision);
        writer.Write((ulong)query.MinModifyRevision);
        writer.Write((ulong)query.MaxModifyRevision);
        writer.Write(query.AtRevision.Value);
    }

    private static ImmutableArray<OrderedStep> ReadSteps(ref SpanReader reader, ReadOnlyMemory<byte> bytes, int depth)
    {
        var count = reader.ReadUInt16("step count");
        reader.Require(count <= OrderedTransaction.MaxSteps && (count == 0 || depth <= OrderedTransaction.MaxDepth), "step count", count);
        if (count == 0)
        {
            return [];
        }

        var steps = ImmutableArray.CreateBuilder<OrderedStep>(count);
        for (var i = 0; i < count; i++)
        {
            var kind = (OrderedStepKind)reader.ReadByte("step kind");
            reader.Require(kind != default, "step kind", 0);
            var requires = StepConditionCodec.ReadConditions(ref reader, bytes);
            var step = ReadBody(ref reader, bytes, kind, depth);
            steps.Add(requires.IsEmpty ? step : step.Requiring(requires.AsSpan()));
        }

        return steps.MoveToImmutable();
    }

    private static OrderedStep ReadBody(ref SpanReader reader, ReadOnlyMemory<byte> bytes, OrderedStepKind kind, int depth) => kind switch
    {
        OrderedStepKind.Put => ReadPut(ref reader, bytes),
        OrderedStepKind.Delete => ReadDelete(ref reader, bytes),
        OrderedStepKind.Read => OrderedStep.Read(StepConditionCodec.ReadRange(ref reader, bytes), ReadQuery(ref reader)),
        OrderedStepKind.If => OrderedStep.If(
            StepConditionCodec.ReadConditions(ref reader, bytes), ReadSteps(ref reader, bytes, depth + 1), ReadSteps(ref reader, bytes, depth + 1)),
        OrderedStepKind.Check => OrderedStep.Check(),
        OrderedStepKind.EndLease => OrderedStep.EndLease(new LeaseId(reader.ReadUInt128("lease"))),
        OrderedStepKind.EndLeasesOf => OrderedStep.EndLeasesOf(StepConditionCodec.ReadRange(ref reader, bytes)),
        OrderedStepKind.Compact => OrderedStep.Compact(new Revision(reader.ReadUInt64("revision"))),
        OrderedStepKind.LiftRevision => OrderedStep.LiftRevision(new Revision(reader.ReadUInt64("revision"))),
        _ => throw new UnknownCommandException($"This release does not support steps of kind {(byte)kind}."),
    };

    private static OrderedStep ReadPut(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var options = (PutOptions)reader.ReadByte("put options");
        var upperFlags = reader.ReadUInt32("upper flags");
        var put = TransactionCodec.ReadOperation(ref reader, bytes);
        reader.Require(put is { Kind: OperationKind.Put, HandsOver: false, Owner: null or { Kind: RecordOwnerKind.Lease } }, "put", (long)put.Kind);
        return OrderedStep.Put(put, options, upperFlags);
    }

    private static OrderedStep ReadDelete(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var returnsPrevious = reader.ReadByte("deletion options");
        reader.Require(returnsPrevious <= 1, "deletion options", returnsPrevious);
        return OrderedStep.Delete(StepConditionCodec.ReadRange(ref reader, bytes), returnsPrevious == 1);
    }

    private static RangeQuery ReadQuery(ref SpanReader reader)
    {
        var options = reader.ReadByte("read options");
        reader.Require((options & ~(CountOnly | KeysOnly | Descending)) == 0, "read options", options);
        return new RangeQuery
        {
            CountOnly = (options & CountOnly) != 0,
            KeysOnly = (options & KeysOnly) != 0,
            Descending = (options & Descending) != 0,
            OrderBy = (RangeOrder)reader.ReadByte("order"),
            Limit = (long)reader.ReadUInt64("limit"),
            MinCreateRevision = (long)reader.ReadUInt64("lowest create revision"),
            MaxCreateRevision = (long)reader.ReadUInt64("highest create revision"),
            MinModifyRevision = (long)reader.ReadUInt64("lowest modify revision"),
            MaxModifyRevision = (long)reader.ReadUInt64("highest modify revision"),
            AtRevision = new Revision(reader.ReadUInt64("revision to read")),
        };
    }
}
