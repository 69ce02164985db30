using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Indexes;

/// <summary>The meaning of a <see cref="ClaimTicket"/>. The values are part of the log format.</summary>
internal enum TicketKind : byte
{
    /// <summary>The claim lists the document, and no other can gain the value without voiding this ticket first.</summary>
    Granted = 1,

    /// <summary>The rival has the value, so gaining it is refused.</summary>
    Taken = 2,

    /// <summary>The same transaction gives the value to the rival, so it is refused unless the document lacks the value afterwards.</summary>
    Yielded = 3,

    /// <summary>The rival has the value, and the claim lists the document too, so that a build can add its entry. It needs feature level 10.</summary>
    Shared = 4,
}

/// <summary>A router's evidence about one value of one document. Tickets travel with a write, but are no part of its fingerprint.</summary>
/// <param name="Kind">The meaning.</param>
/// <param name="Succeeded">Whether it holds for the first branch of the transaction, or else for the second.</param>
/// <param name="Claim">The digest of the claim.</param>
/// <param name="Id">The id of the document.</param>
/// <param name="Stamp">The stamp with which the claim lists the document.</param>
/// <param name="Rival">The id of the other document; empty if the value is granted.</param>
internal sealed record ClaimTicket(TicketKind Kind, bool Succeeded, UInt128 Claim, ReadOnlyMemory<byte> Id, WallTime Stamp, ReadOnlyMemory<byte> Rival)
{
    /// <summary>Returns null if there are no tickets.</summary>
    public static byte[]? Encode(IReadOnlyCollection<ClaimTicket> tickets) => tickets.Count == 0 ? null : new FieldWriter()
        .List(tickets, static (writer, each) =>
            writer.Number((byte)each.Kind).Flag(each.Succeeded).Id(each.Claim).Bytes(each.Id.Span).Time(each.Stamp).Bytes(each.Rival.Span))
        .ToArray();

    public static ImmutableArray<ClaimTicket> Of(Transaction transaction) => transaction.Tickets is not { } bytes ? [] : new FieldReader(bytes)
        .List(static reader => new ClaimTicket((TicketKind)reader.Byte(), reader.Flag(), reader.Id(), reader.Bytes(), reader.Time(), reader.Bytes()));

    public bool Concerns(IndexEntry entry) => Id.Span.SequenceEqual(entry.Id.Span) && Claim == entry.Claim.Digest;
}
