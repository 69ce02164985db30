using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>The bytes of <see cref="Transaction.Intent"/> and <see cref="Transaction.Drains"/>, which precede the steps from feature level 10 on.</summary>
/// <remarks>
/// <code>
/// little-endian; each only if it applies
/// intent   250 | content 16 | length 4 (0..1,800), note
/// drains   249
/// </code>
/// </remarks>
internal static class PurposeCodec
{
    private const byte IntentFlag = 250;
    private const byte DrainsFlag = 249;

    public static int Measure(Transaction transaction) =>
        (transaction.Intent is { } intent ? 1 + Fingerprint.Bytes + sizeof(uint) + intent.Note.Length : 0) + (transaction.Drains ? 1 : 0);

    public static void Write(ref SpanWriter writer, Transaction transaction)
    {
        if (transaction.Intent is { } intent)
        {
            writer.Write(IntentFlag);
            writer.Write(intent.Content);
            writer.Write((uint)intent.Note.Length);
            writer.Write(intent.Note);
        }

        if (transaction.Drains)
        {
            writer.Write(DrainsFlag);
        }
    }

    /// <summary>Reads the purpose, and the byte after it.</summary>
    /// <param name="reader">The reader.</param>
    /// <param name="next">The byte that was read last, which is replaced if it is a flag of this format.</param>
    public static (Intent? Intent, bool Drains) Read(ref SpanReader reader, ref byte next)
    {
        Intent? intent = null;
        if (next == IntentFlag)
        {
            intent = new Intent(reader.ReadUInt128("content"), reader.Take(reader.ReadLength("note length", 0, Intent.MaxNoteBytes), "note").ToArray());
            next = reader.ReadByte("guard count");
        }

        var drains = next == DrainsFlag;
        if (drains)
        {
            next = reader.ReadByte("guard count");
        }

        return (intent, drains);
    }
}
