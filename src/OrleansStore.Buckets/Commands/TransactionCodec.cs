using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Commands;

/// <summary>The bytes of a <see cref="Transaction"/>, in commands and wherever else one is sent. Each transaction has exactly one encoding.</summary>
/// <remarks>
/// <code>
/// little-endian
/// transaction   guard count 1 (0..128) | operation count 1 (0..128) | guards | operations
/// extended      255 | guard count 1 | operation count 1 | second branch 1: 0 for none, else its operation count + 1
///               | guards | operations | operations of the second branch
/// ordered       254 | steps (OrderedTransactionCodec)
/// ranged        253 | as extended, with guards and operations as in RangedStepCodec
/// with purpose  PurposeCodec | any of the above
/// with tickets  251 | length 4, bytes (ClaimTicket) | any of the above, from feature level 9
/// key           namespace 4 | length 2 (1..1,024) | bytes
/// guard         kind 1 | key | RevisionIn, RevisionNotIn: count 1 (1..128), revisions 8 each
///                            | ValueEquals: length 4, bytes
///                            | Before: deadline 8, Unix milliseconds
/// put           kind 1 | key | flags 4 | expiry kind 1 | milliseconds 8 unless the expiry is Never
///               | owner kind 1, 0 for none | owner id 16 unless none | content type length 1, bytes | value length 4, bytes
/// lock          as a put, without owner and content type; the key is the requested queue entry (LockToken)
/// delete        kind 1 | key; with 128 added to the kind if it always adds a delete marker
/// handing over  as a put or a delete, with 64 added to the kind
/// increment     kind 1 | key | StepCodec; with an expiry: 132 | key | StepCodec | expiry as in a put, not Never
/// others        StepCodec
/// </code>
/// </remarks>
public static class TransactionCodec
{
    private const string Subject = "A transaction";
    private const string DefaultContentType = "application/octet-stream";
    private const int KeyOverheadBytes = 6;

    // No transaction has so many guards.
    private const byte ExtendedFlag = 255;
    private const byte OrderedFlag = 254;
    private const byte RangedFlag = 253;
    private const byte TicketsFlag = 251;

    // The kind of an increment with an expiry. Release 0.2 refuses it as unknown.
    private const byte ExpiringIncrement = 0x80 | (byte)OperationKind.Increment;

    // The kind of a deletion that always adds a delete marker. Release 0.5 refuses it as unknown.
    private const byte MarkingDelete = 0x80 | (byte)OperationKind.Delete;

    // Added to the kind of a put or delete that hands over a content. Release 0.2 refuses the sum as unknown.
    private const byte HandsOverFlag = 0x40;

    /// <summary>The length of the encoding in bytes.</summary>
    public static int Measure(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var bytes = transaction.Tickets is { } tickets ? 1 + sizeof(uint) + tickets.Length : 0;
        bytes += PurposeCodec.Measure(transaction);
        if (transaction.Ordered is { } ordered)
        {
            return bytes + 1 + OrderedTransactionCodec.Measure(ordered);
        }

        bytes += transaction.IsExtended ? 4 : 2;
        foreach (var guard in transaction.Guards)
        {
            bytes += transaction.UsesRanges ? RangedStepCodec.MeasureHead(guard) : 0;
            bytes += 1 + KeyOverheadBytes + guard.Key.Bytes.Length + guard.Kind switch
            {
                GuardKind.RevisionIn or GuardKind.RevisionNotIn => 1 + (sizeof(ulong) * guard.Revisions.Length),
                GuardKind.ValueEquals => sizeof(uint) + guard.Value.Length,
                GuardKind.Compare or GuardKind.CompareRange => StepCodec.Measure(guard),
                GuardKind.Before => sizeof(long),
                _ => 0,
            };
        }

        foreach (var operation in transaction.AllOperations)
        {
            bytes += transaction.UsesRanges ? RangedStepCodec.Measure(operation) : MeasureOperation(operation);
        }

        return bytes;
    }

    /// <summary>Encodes a transaction into an array of its own.</summary>
    public static byte[] Encode(Transaction transaction)
    {
        var bytes = new byte[Measure(transaction)];
        Write(transaction, bytes);
        return bytes;
    }

    /// <summary>Writes the encoding.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="destination">Exactly <see cref="Measure"/> bytes.</param>
    public static void Write(Transaction transaction, Span<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var writer = new SpanWriter(destination);
        if (transaction.Tickets is { } tickets)
        {
            writer.Write(TicketsFlag);
            writer.Write((uint)tickets.Length);
            writer.Write(tickets);
        }

        PurposeCodec.Write(ref writer, transaction);
        if (transaction.Ordered is { } ordered)
        {
            writer.Write(OrderedFlag);
            OrderedTransactionCodec.Write(ref writer, ordered);
            writer.Finish();
            return;
        }

        if (transaction.IsExtended)
        {
            writer.Write(transaction.UsesRanges ? RangedFlag : ExtendedFlag);
        }

        writer.Write((byte)transaction.Guards.Length);
        writer.Write((byte)transaction.Operations.Length);
        if (transaction.IsExtended)
        {
            writer.Write((byte)(transaction.HasOtherwise ? 1 + transaction.Otherwise.Length : 0));
        }

        WriteSteps(ref writer, transaction);
        writer.Finish();
    }

    /// <summary>Decodes a transaction.</summary>
    /// <param name="bytes">
    /// Exactly one encoded transaction. Keys and values of the result are slices of this memory, so the caller must not modify it afterwards.
    /// </param>
    /// <exception cref="CorruptionException">The bytes are not the encoding of a transaction.</exception>
    /// <exception cref="UnknownCommandException">A guard, operation, expiry or owner is of a kind that this version does not know.</exception>
    public static Transaction Decode(ReadOnlyMemory<byte> bytes) => Decode(bytes, isShare: false);

    /// <summary>Decodes a transaction, or a share of one, which may have a second branch without a guard.</summary>
    internal static Transaction Decode(ReadOnlyMemory<byte> bytes, bool isShare)
    {
        try
        {
            var reader = new SpanReader(bytes.Span, Subject);
            var guardCount = reader.ReadByte("guard count");
            if (guardCount == TicketsFlag)
            {
                var tickets = ReadValue(ref reader, bytes).ToArray();
                reader.Require(bytes.Span[reader.Offset..] is not [TicketsFlag, ..], "guard count", TicketsFlag);
                return Decode(bytes[reader.Offset..], isShare).WithTickets(tickets);
            }

            var (intent, drains) = PurposeCodec.Read(ref reader, ref guardCount);
            if (guardCount == OrderedFlag)
            {
                var ordered = OrderedTransactionCodec.Read(ref reader, bytes);
                reader.RequireEnd();
                return new Transaction(ordered).WithPurpose(intent, drains);
            }

            var (isExtended, isRanged) = (guardCount is ExtendedFlag or RangedFlag, guardCount == RangedFlag);
            guardCount = isExtended ? reader.ReadByte("guard count") : guardCount;
            var operationCount = reader.ReadByte("operation count");
            var otherwiseCount = isExtended ? reader.ReadByte("size of the second branch") : 0;
            reader.Require(guardCount <= StoreLimits.MaxGuards, "guard count", guardCount);
            reader.Require(operationCount <= StoreLimits.MaxOperations, "operation count", operationCount);
            reader.Require(otherwiseCount <= 1 + StoreLimits.MaxOperations, "size of the second branch", otherwiseCount);
            var guards = ReadGuards(ref reader, bytes, guardCount, isRanged);
            var operations = ReadOperations(ref reader, bytes, operationCount, isRanged);
            var otherwise = otherwiseCount == 0 ? default : ReadOperations(ref reader, bytes, otherwiseCount - 1, isRanged);
            reader.RequireEnd();
            reader.Require(isShare || otherwiseCount == 0 || guardCount > 0, "guard count", guardCount);
            var transaction = Transaction.CreateShare(guards, operations, otherwise, isRanged);
            reader.Require(transaction.IsExtended == isExtended && transaction.UsesRanges == isRanged, "form for its content", isExtended ? 1 : 0);
            return transaction.WithPurpose(intent, drains);
        }
        catch (ArgumentException e)
        {
            // The request types validate their arguments. Here a failure means corrupt data, not a caller's mistake.
            throw new CorruptionException($"{Subject} contains an invalid request: {e.Message}", e);
        }
    }

    internal static int MeasureOperation(Operation operation) => 1 + KeyOverheadBytes + operation.Key.Bytes.Length
        + (operation.Kind is OperationKind.Put or OperationKind.Lock ? MeasurePut(operation) : StepCodec.Measure(operation))
        + (IsExpiringIncrement(operation) ? 1 + sizeof(long) : 0);

    private static bool IsExpiringIncrement(Operation operation) => operation is { Kind: OperationKind.Increment, Expiry.Kind: not ExpiryKind.Never };

    private static int MeasurePut(Operation put) =>
        sizeof(uint) +
        1 + (put.Expiry.Kind == ExpiryKind.Never ? 0 : sizeof(long)) +
        1 + (put.Owner is null ? 0 : 16) +
        1 + put.ContentType.Length +
        sizeof(uint) + put.Value.Length;

    private static void WriteSteps(ref SpanWriter writer, Transaction transaction)
    {
        foreach (var guard in transaction.Guards)
        {
            if (transaction.UsesRanges)
            {
                RangedStepCodec.WriteHead(ref writer, guard);
            }

            WriteGuard(ref writer, guard);
        }

        foreach (var operation in transaction.AllOperations)
        {
            if (transaction.UsesRanges)
            {
                RangedStepCodec.Write(ref writer, operation);
            }
            else
            {
                WriteOperation(ref writer, operation);
            }
        }
    }

    private static void WriteKey(ref SpanWriter writer, StoreKey key)
    {
        writer.Write(key.Namespace.Value);
        writer.Write((ushort)key.Bytes.Length);
        writer.Write(key.Bytes.Span);
    }

    private static void WriteGuard(ref SpanWriter writer, Guard guard)
    {
        writer.Write((byte)guard.Kind);
        WriteKey(ref writer, guard.Key);
        if (guard.Kind is GuardKind.RevisionIn or GuardKind.RevisionNotIn)
        {
            writer.Write((byte)guard.Revisions.Length);
            foreach (var revision in guard.Revisions)
            {
                writer.Write(revision.Value);
            }
        }
        else if (guard.Kind == GuardKind.ValueEquals)
        {
            writer.Write((uint)guard.Value.Length);
            writer.Write(guard.Value.Span);
        }
        else if (guard.Kind == GuardKind.Before)
        {
            writer.Write((ulong)guard.Deadline.UnixMilliseconds);
        }
        else
        {
            StepCodec.Write(ref writer, guard);
        }
    }

    internal static void WriteOperation(ref SpanWriter writer, Operation operation)
    {
        writer.Write(IsExpiringIncrement(operation) ? ExpiringIncrement
            : operation.AlwaysMarks ? MarkingDelete
            : (byte)((byte)operation.Kind | (operation.HandsOver ? HandsOverFlag : 0)));
        WriteKey(ref writer, operation.Key);
        if (operation.Kind is not (OperationKind.Put or OperationKind.Lock))
        {
            StepCodec.Write(ref writer, operation);
            if (IsExpiringIncrement(operation))
            {
                WriteExpiry(ref writer, operation.Expiry);
            }

            return;
        }

        writer.Write(operation.Flags);
        WriteExpiry(ref writer, operation.Expiry);
        writer.Write((byte)(operation.Owner?.Kind ?? 0));
        if (operation.Owner is { } owner)
        {
            writer.Write(owner.Id);
        }

        writer.Write((byte)operation.ContentType.Length);
        Encoding.ASCII.GetBytes(operation.ContentType, writer.Next(operation.ContentType.Length));
        writer.Write((uint)operation.Value.Length);
        writer.Write(operation.Value.Span);
    }

    private static void WriteExpiry(ref SpanWriter writer, Expiry expiry)
    {
        writer.Write((byte)expiry.Kind);
        if (expiry.Kind != ExpiryKind.Never)
        {
            writer.Write((ulong)expiry.Milliseconds);
        }
    }

    private static ImmutableArray<Guard> ReadGuards(ref SpanReader reader, ReadOnlyMemory<byte> bytes, int count, bool isRanged)
    {
        var guards = count == 0 ? [] : new Guard[count];
        for (var i = 0; i < count; i++)
        {
            guards[i] = isRanged ? RangedStepCodec.ReadGuard(ref reader, bytes) : ReadGuard(ref reader, bytes);
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(guards);
    }

    private static ImmutableArray<Operation> ReadOperations(ref SpanReader reader, ReadOnlyMemory<byte> bytes, int count, bool isRanged)
    {
        var operations = new Operation[count];
        for (var i = 0; i < count; i++)
        {
            operations[i] = isRanged ? RangedStepCodec.ReadOperation(ref reader, bytes) : ReadOperation(ref reader, bytes);
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(operations);
    }

    private static StoreKey ReadKey(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var namespaceId = new NamespaceId(reader.ReadUInt32("namespace"));
        var length = reader.ReadUInt16("key length");
        return new StoreKey(namespaceId, TakeMemory(ref reader, bytes, length, "key"));
    }

    internal static ReadOnlyMemory<byte> TakeMemory(ref SpanReader reader, ReadOnlyMemory<byte> bytes, int count, string field)
    {
        var start = reader.Offset;
        _ = reader.Take(count, field);
        return bytes.Slice(start, count);
    }

    internal static ReadOnlyMemory<byte> ReadValue(ref SpanReader reader, ReadOnlyMemory<byte> bytes) =>
        TakeMemory(ref reader, bytes, reader.ReadLength("value length", 0, StoreLimits.MaxValueBytes), "value");

    internal static Guard ReadGuard(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var kind = (GuardKind)reader.ReadByte("guard kind");
        reader.Require(kind != default, "guard kind", 0);
        if (kind > GuardKind.Before)
        {
            throw new UnknownCommandException($"This release does not support guards of kind {(byte)kind}.");
        }

        var key = ReadKey(ref reader, bytes);
        return kind switch
        {
            GuardKind.Exists => Guard.Exists(key),
            GuardKind.NotExists => Guard.NotExists(key),
            GuardKind.RevisionIn => Guard.RevisionIn(key, ReadRevisions(ref reader)),
            GuardKind.RevisionNotIn => Guard.RevisionNotIn(key, ReadRevisions(ref reader)),
            GuardKind.HoldsLock => Guard.HoldsLock(key),
            GuardKind.Before => Guard.Before(key, reader.ReadWallTime("deadline")),
            GuardKind.Compare or GuardKind.CompareRange => StepCodec.ReadGuard(ref reader, bytes, kind, key),
            _ => Guard.ValueEquals(key, ReadValue(ref reader, bytes)),
        };
    }

    private static Revision[] ReadRevisions(ref SpanReader reader)
    {
        var revisions = new Revision[reader.ReadByte("revision count")];
        foreach (ref var revision in revisions.AsSpan())
        {
            revision = new Revision(reader.ReadUInt64("revision"));
        }

        return revisions;
    }

    internal static Operation ReadOperation(ref SpanReader reader, ReadOnlyMemory<byte> bytes)
    {
        var kind = (OperationKind)reader.ReadByte("operation kind");
        reader.Require(kind != default, "operation kind", 0);
        if ((byte)kind == ExpiringIncrement)
        {
            var increment = StepCodec.ReadOperation(ref reader, OperationKind.Increment, ReadKey(ref reader, bytes)).WithInitialExpiry(ReadExpiry(ref reader));
            reader.Require(IsExpiringIncrement(increment), "expiry kind of an increment", (long)increment.Expiry.Kind);
            return increment;
        }

        if ((OperationKind)((byte)kind ^ HandsOverFlag) is var marked and (OperationKind.Put or OperationKind.Delete))
        {
            return ReadOperation(ref reader, bytes, marked).HandingOver();
        }

        return kind <= OperationKind.DeleteRange ? ReadOperation(ref reader, bytes, kind)
            : (byte)kind == MarkingDelete ? Operation.MarkDeleted(ReadKey(ref reader, bytes))
            : throw new UnknownCommandException($"This release does not support operations of kind {(byte)kind}.");
    }

    private static Operation ReadOperation(ref SpanReader reader, ReadOnlyMemory<byte> bytes, OperationKind kind)
    {
        var key = ReadKey(ref reader, bytes);
        if (kind is not (OperationKind.Put or OperationKind.Lock))
        {
            return StepCodec.ReadOperation(ref reader, kind, key);
        }

        var flags = reader.ReadUInt32("flags");
        var expiry = ReadExpiry(ref reader);
        var owner = ReadOwner(ref reader);
        var contentType = ReadContentType(ref reader);
        var value = ReadValue(ref reader, bytes);
        if (kind == OperationKind.Put)
        {
            return Operation.Put(key, value, contentType, expiry, owner, flags);
        }

        reader.Require(owner is null && contentType.Length == 0, "lock", contentType.Length);
        return Operation.Lock(key, value, expiry, flags);
    }

    private static string ReadContentType(ref SpanReader reader)
    {
        // Most puts have the default content type, which needs no new string.
        var text = reader.Take(reader.ReadByte("content type length"), "content type");
        return Ascii.Equals(text, DefaultContentType) ? DefaultContentType : Encoding.Latin1.GetString(text);
    }

    private static Expiry ReadExpiry(ref SpanReader reader)
    {
        var kind = (ExpiryKind)reader.ReadByte("expiry kind");
        reader.Require(kind != default, "expiry kind", 0);
        if (kind == ExpiryKind.Never)
        {
            return Expiry.Never;
        }

        if (kind > ExpiryKind.At)
        {
            throw new UnknownCommandException($"This release does not support expiries of kind {(byte)kind}.");
        }

        var milliseconds = reader.ReadWallTime("expiry");
        return kind == ExpiryKind.After ? Expiry.After(TimeSpan.FromMilliseconds(milliseconds.UnixMilliseconds)) : Expiry.At(milliseconds);
    }

    private static RecordOwner? ReadOwner(ref SpanReader reader)
    {
        var kind = (RecordOwnerKind)reader.ReadByte("owner kind");
        if (kind == default)
        {
            return null;
        }

        var owner = new RecordOwner(kind, reader.ReadUInt128("owner id"));
        return owner.IsValid ? owner : throw new UnknownCommandException($"This release does not support owners of kind {(byte)kind}.");
    }
}
