using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>Encodes the guards and operations of a transaction that <see cref="Transaction.UsesRanges"/>. From feature level 4 on.</summary>
/// <remarks>
/// <code>
/// little-endian; range as in StepConditionCodec, guard and operation as in TransactionCodec
/// plain      1 | guard or operation
/// bounded    2 | range | guard or read, with the first key of the range
/// deletion   3 | range
/// wide put   4 | upper flags 4, not 0 | put
/// </code>
/// </remarks>
internal static class RangedStepCodec
{
    private const byte Plain = 1;
    private const byte Bounded = 2;
    private const byte Deletion = 3;
    private const byte WidePut = 4;

    /// <summary>The number of bytes before the encoding that the guard has in other transactions.</summary>
    public static int MeasureHead(Guard guard) => MeasureHead(guard.Range);

    public static int Measure(Operation step) => MeasureHead(step.Range) + FormOf(step) switch
    {
        Deletion => 0,
        WidePut => sizeof(uint) + TransactionCodec.MeasureOperation(step),
        _ => TransactionCodec.MeasureOperation(step),
    };

    public static void WriteHead(ref SpanWriter writer, Guard guard) => WriteHead(ref writer, guard.Range is null ? Plain : Bounded, guard.Range);

    public static void Write(ref SpanWriter writer, Operation step)
    {
        var form = FormOf(step);
        WriteHead(ref writer, form, step.Range);
        if (form == WidePut)
        {
            writer.Write(step.UpperFlags);
        }

        if (form != Deletion)
        {
            TransactionCodec.WriteOperation(ref writer, step);
        }
    }

    public static Guard ReadGuard(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        if (ReadForm(ref reader, last: Bounded) == Plain)
        {
            return TransactionCodec.ReadGuard(ref reader, bytes);
        }

        var range = StepConditionCodec.ReadRange(ref reader, bytes);
        var guard = TransactionCodec.ReadGuard(ref reader, bytes);
        reader.Require(guard.Kind == GuardKind.CompareRange && guard.Key == range.FirstKey, "guard of a range", (long)guard.Kind);
        return guard.Over(range);
    }

    public static Operation ReadOperation(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        switch (ReadForm(ref reader, last: WidePut))
        {
            case Bounded:
                var range = StepConditionCodec.ReadRange(ref reader, bytes);
                var read = TransactionCodec.ReadOperation(ref reader, bytes);
                reader.Require(read.Kind == OperationKind.GetRange && read.Key == range.FirstKey, "read of a range", (long)read.Kind);
                return read.Over(range);
            case Deletion:
                return Operation.DeleteRange(StepConditionCodec.ReadRange(ref reader, bytes));
            case WidePut:
                var upper = reader.ReadUInt32("upper flags");
                var put = TransactionCodec.ReadOperation(ref reader, bytes);
                reader.Require(put.Kind == OperationKind.Put && upper != 0, "upper flags", upper);
                return put.WithWideFlags(((ulong)upper << 32) | put.Flags);
            default:
                return TransactionCodec.ReadOperation(ref reader, bytes);
        }
    }

    private static byte FormOf(Operation step) => step.UpperFlags != 0 ? WidePut : step.Range is null ? Plain : step.IsRead ? Bounded : Deletion;

    private static int MeasureHead(KeyRange? range) => 1 + (range is { } keys ? StepConditionCodec.Measure(keys) : 0);

    private static void WriteHead(ref SpanWriter writer, byte form, KeyRange? range)
    {
        writer.Write(form);
        if (range is { } keys)
        {
            StepConditionCodec.Write(ref writer, keys);
        }
    }

    private static byte ReadForm(ref SpanReader reader, byte last)
    {
        var form = reader.ReadByte("form of a step");
        reader.Require(form >= Plain && form <= last, "form of a step", form);
        return form;
    }
}
