using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;

namespace OrleansStore.Buckets.Indexes;

/// <summary>A document that has a unique value, or may get it with a ticket up to a time of the document's bucket.</summary>
internal sealed record Claimant(IndexEntry Entry, WallTime Stamp)
{
    /// <summary>A bucket accepts a ticket for this long after its stamp.</summary>
    public static readonly TimeSpan TicketLifetime = TimeSpan.FromSeconds(30);

    public static FieldWriter Write(FieldWriter writer, Claimant claimant) =>
        writer.Bytes(claimant.Entry.Collection.Span).Bytes(claimant.Entry.Key.Bytes.Span).Time(claimant.Stamp);

    public static Claimant Read(FieldReader reader) => new(new IndexEntry(reader.Bytes(), new StoreKey(NamespaceId.Indexes, reader.Bytes())), reader.Time());

    public static byte[] Encode(IReadOnlyCollection<Claimant> claimants) => new FieldWriter().List(claimants, Write).ToArray();

    public static ImmutableArray<Claimant> Decode(ReadOnlyMemory<byte> bytes) => new FieldReader(bytes).List(Read);

    /// <summary>Encodes the value of a claim: the ids and stamps of its claimants, in the order of their latest reservations.</summary>
    public static byte[] EncodeClaim(IReadOnlyCollection<Claimant> claimants) =>
        new FieldWriter().List(claimants, static (writer, each) => writer.Bytes(each.Entry.Id.Span).Time(each.Stamp)).ToArray();

    /// <summary>Decodes the value of a claim. The function returns the entry that the document with an id has or would have.</summary>
    public static ImmutableArray<Claimant> DecodeClaim(ReadOnlyMemory<byte> value, Func<ReadOnlyMemory<byte>, IndexEntry> entryOf) =>
        new FieldReader(value).List(reader => new Claimant(entryOf(reader.Bytes()), reader.Time()));

    /// <summary>Whether this is the same document as another claimant, and has no later stamp.</summary>
    public bool IsCoveredBy(Claimant other) => Entry.Key == other.Entry.Key && Stamp <= other.Stamp;
}

/// <summary>The data of <see cref="WriteStatus.ClaimsNeeded"/>.</summary>
/// <param name="Succeeded">Whether the first branch of the transaction needs them.</param>
/// <param name="Claimants">The entries that lack a valid ticket. One without a stamp exists already, so its ticket must be dropped.</param>
internal sealed record NeededClaims(bool Succeeded, ImmutableArray<Claimant> Claimants)
{
    public static NeededClaims Of(WriteResult result)
    {
        var reader = new FieldReader(result.IndexData);
        return new NeededClaims(reader.Flag(), reader.List(Claimant.Read));
    }

    public WriteResult ToResult() =>
        new(WriteStatus.ClaimsNeeded, Revision.None) { IndexData = new FieldWriter().Flag(Succeeded).List(Claimants, Claimant.Write).ToArray() };
}
