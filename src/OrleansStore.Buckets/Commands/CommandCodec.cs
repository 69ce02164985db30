using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Commands;

/// <summary>
/// Encodes a <see cref="BucketCommand"/> as the data of a log entry. Each command has exactly one encoding, and each encoding has one meaning.
/// </summary>
/// <remarks>
/// <code>
/// little-endian; the log record around it carries length and CRC32C
/// command            format version 1 (= 1) | kind 1 | stamp 8, Unix milliseconds | body
/// Transaction        identity (RequestIdCodec) | transaction (TransactionCodec)
/// SettleOutcome      identity, answered up to = 0 | 0, or 1 and first sent 8, Unix milliseconds | slots 8, if the key holds per slot
/// AdvanceTime        nothing
/// RaiseFeatureLevel  level 2
/// ExtendedTransaction, OrderedTransaction  as Transaction
/// Prepare            part (PartCodec)
/// Resolve            verdict 1 | id (PartCodec) | count of finished ones 1 (0..250) | their ids
/// SetPolicy          epoch 8 | default time to live 8, milliseconds | history age 8, milliseconds | history bytes 8 | versioned directories, to the end
/// SetStateless       witness 8 | held index 8 | count of unfilled replicas 2 | each 8
/// TrimHistory        nothing
/// DropHistory        nothing
/// Split              bucket number 4 | founding bits 1 | splits so far 1
/// </code>
/// Empty data is not a command. It is the entry with which a leader starts its term.
/// </remarks>
public static class CommandCodec
{
    /// <summary>The format version that this version writes and reads.</summary>
    public const byte FormatVersion = 1;

    /// <summary>The maximum bytes that a transaction command adds to the length of its transaction.</summary>
    public const int MaxOverheadBytes = HeaderBytes + 2 + RequestId.MaxKeyLength;

    private const string Subject = "A command";
    private const int HeaderBytes = 10;

    /// <summary>Encodes a command into an array of its own.</summary>
    public static byte[] Encode(BucketCommand command)
    {
        var bytes = new byte[Measure(command)];
        Write(command, bytes);
        return bytes;
    }

    /// <summary>Writes the encoding.</summary>
    /// <param name="command">The command.</param>
    /// <param name="destination">Exactly <see cref="Measure"/> bytes.</param>
    public static void Write(BucketCommand command, Span<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(command);
        var writer = new SpanWriter(destination);
        writer.Write(FormatVersion);
        writer.Write((byte)command.Kind);
        writer.Write(command.Stamp);
        switch (command)
        {
            case TransactionCommand transaction:
                RequestIdCodec.Write(ref writer, transaction.Identity);
                TransactionCodec.Write(transaction.Transaction, writer.Next(destination.Length - writer.Offset));
                break;
            case SettleOutcomeCommand settle:
                RequestIdCodec.Write(ref writer, new RequestIdentity(settle.RequestId) { IsPerSlot = settle.Slots is not null });
                WriteSettle(ref writer, settle);
                break;
            case RaiseFeatureLevelCommand raise:
                writer.Write(raise.Level);
                break;
            case PrepareCommand prepare:
                PartCodec.Write(ref writer, prepare.Part);
                break;
            case SplitCommand split:
                split.Write(ref writer);
                break;
            case SetPolicyCommand policy:
                policy.Write(ref writer);
                break;
            case SetLogOnlyReplicasCommand stateless:
                stateless.Write(ref writer);
                break;
            case ResolveCommand resolve:
                WriteResolve(ref writer, resolve);
                break;
        }

        writer.Finish();
    }

    /// <summary>Decodes a command.</summary>
    /// <param name="bytes">
    /// Exactly one encoded command. Keys and values of the result are slices of this memory, so the caller must not modify it afterwards.
    /// </param>
    /// <exception cref="CorruptionException">The bytes are not the encoding of a command.</exception>
    /// <exception cref="UnknownCommandException">Format version, kind, or a kind within the command is not known to this version.</exception>
    public static BucketCommand Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new SpanReader(bytes.Span, Subject);
        var version = reader.ReadByte("format version");
        reader.Require(version != 0, "format version", 0);
        if (version != FormatVersion)
        {
            throw new UnknownCommandException($"This release does not support commands of format version {version}. It supports version {FormatVersion}.");
        }

        var kind = (CommandKind)reader.ReadByte("kind");
        reader.Require(kind != default, "kind", 0);
        if (kind > CommandKind.DropHistory)
        {
            throw new UnknownCommandException($"This release does not support commands of kind {(byte)kind}.");
        }

        try
        {
            var stamp = reader.ReadWallTime("stamp");
            BucketCommand command = kind switch
            {
                CommandKind.Transaction or CommandKind.ExtendedTransaction or CommandKind.OrderedTransaction => ReadTransaction(ref reader, bytes, stamp),
                CommandKind.SettleOutcome => ReadSettle(ref reader, stamp),
                CommandKind.AdvanceTime => new AdvanceTimeCommand(stamp),
                CommandKind.TrimHistory => new TrimHistoryCommand(stamp),
                CommandKind.DropHistory => new DropHistoryCommand(stamp),
                CommandKind.Prepare => new PrepareCommand(stamp, PartCodec.Read(ref reader, bytes)),
                CommandKind.Resolve => ReadResolve(ref reader, stamp),
                CommandKind.Split => SplitCommand.Read(ref reader, stamp),
                CommandKind.SetPolicy => SetPolicyCommand.Read(ref reader, stamp),
                CommandKind.SetStateless => SetLogOnlyReplicasCommand.Read(ref reader, stamp),
                _ => new RaiseFeatureLevelCommand(stamp, reader.ReadUInt16("feature level")),
            };
            reader.RequireEnd();
            reader.Require(command.Kind == kind, "kind for its content", (long)kind);
            return command;
        }
        catch (ArgumentException e)
        {
            // The request types validate their arguments. Here a failure means corrupt data, not a caller's mistake.
            throw new CorruptionException($"{Subject} contains an invalid request: {e.Message}", e);
        }
    }

    /// <summary>The length of the encoding in bytes.</summary>
    public static int Measure(BucketCommand command) => HeaderBytes + command switch
    {
        null => throw new ArgumentNullException(nameof(command)),
        TransactionCommand transaction => RequestIdCodec.Measure(transaction.Identity) + TransactionCodec.Measure(transaction.Transaction),
        SettleOutcomeCommand settle => RequestIdCodec.Measure(new RequestIdentity(settle.RequestId)) + 1 + (settle.FirstSent is null ? 0 : sizeof(long))
            + (settle.Slots is null ? 0 : sizeof(ulong)),
        RaiseFeatureLevelCommand => sizeof(ushort),
        PrepareCommand prepare => PartCodec.Measure(prepare.Part),
        ResolveCommand resolve => 2 + (PartCodec.IdBytes * (1 + resolve.Finished.Length)),
        SplitCommand => SplitCommand.BodyBytes,
        SetPolicyCommand policy => policy.BodyBytes,
        SetLogOnlyReplicasCommand stateless => stateless.BodyBytes,
        _ => 0,
    };

    private static void WriteSettle(ref SpanWriter writer, SettleOutcomeCommand settle)
    {
        writer.Write((byte)(settle.FirstSent is null ? 0 : 1));
        if (settle.FirstSent is { } time)
        {
            writer.Write(time);
        }

        if (settle.Slots is { } slots)
        {
            writer.Write(slots.Bits);
        }
    }

    private static void WriteResolve(ref SpanWriter writer, ResolveCommand resolve)
    {
        writer.Write((byte)resolve.Verdict);
        PartCodec.Write(ref writer, resolve.Id);
        writer.Write((byte)resolve.Finished.Length);
        foreach (var finished in resolve.Finished)
        {
            PartCodec.Write(ref writer, finished);
        }
    }

    private static ResolveCommand ReadResolve(ref SpanReader reader, WallTime stamp)
    {
        var verdict = (PartVerdict)reader.ReadByte("verdict");
        var id = PartCodec.ReadId(ref reader);
        var finished = ImmutableArray.CreateBuilder<PartId>(reader.ReadByte("count of finished attempts"));
        for (var i = 0; i < finished.Capacity; i++)
        {
            finished.Add(PartCodec.ReadId(ref reader));
        }

        return new ResolveCommand(stamp, id, verdict, finished.MoveToImmutable());
    }

    private static TransactionCommand ReadTransaction(ref SpanReader reader, ReadOnlyMemory<byte> bytes, WallTime stamp)
    {
        var identity = RequestIdCodec.Read(ref reader);
        var encoded = TransactionCodec.TakeMemory(ref reader, bytes, reader.Remaining, "transaction");
        return new TransactionCommand(stamp, identity, TransactionCodec.Decode(encoded), encoded);
    }

    private static SettleOutcomeCommand ReadSettle(ref SpanReader reader, WallTime stamp)
    {
        var identity = RequestIdCodec.Read(ref reader);
        reader.Require(identity.AnsweredUpTo == 0, "answered up to", (long)identity.AnsweredUpTo);
        var hasFirstSent = reader.ReadByte("first sent");
        reader.Require(hasFirstSent <= 1, "first sent", hasFirstSent);
        return new SettleOutcomeCommand(stamp, identity.Id, hasFirstSent == 1 ? reader.ReadWallTime("first sent") : null)
        {
            Slots = identity.IsPerSlot ? new SlotSet(reader.ReadUInt64("slots")) : null,
        };
    }
}
