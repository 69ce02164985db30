using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Decides whether the documents of one command may gain unique values, by its tickets or by the claims in this bucket. Changes nothing.</summary>
internal sealed class ClaimCheck(IndexTable table, ClaimTable claims, KeyLocks locks, ImmutableArray<ClaimTicket> tickets, WallTime now)
{
    /// <summary>Whether only tickets count. A prepared transaction needs them, because it holds no claim against other writes until its commit.</summary>
    public bool NeedsTickets { get; init; }

    /// <summary>Tells the entries that the same command removes.</summary>
    public Func<IndexEntry, bool>? IsLost { get; init; }

    /// <summary>The entries that can be decided only with a ticket.</summary>
    public List<Claimant> Needs { get; } = [];

    /// <summary>Returns the id of the document that has the value of an entry. Otherwise the entry is allowed, unless it was added to the needs.</summary>
    public ReadOnlyMemory<byte>? FindHolder(CollectionCopy copy, IndexEntry entry)
    {
        foreach (var ticket in tickets)
        {
            if (ticket.Kind != TicketKind.Yielded && ticket.Concerns(entry) && claims.IsValid(ticket, entry, now))
            {
                return ticket.Kind != TicketKind.Granted ? ticket.Rival : default(ReadOnlyMemory<byte>?);
            }
        }

        var isDecided = !NeedsTickets && table.IsLocal(copy, entry.Claim.Key) && (locks.IsEmpty || !locks.IsLocked(entry.Claim.LockKey));
        foreach (var (other, _) in isDecided ? claims.ClaimantsOf(entry) : [])
        {
            if (other != entry && (!table.IsLocal(copy, other.Key) || locks.IsWritten(other.Document)))
            {
                isDecided = false;
            }
            else if (other != entry && table.Has(other.Key) && IsLost?.Invoke(other) != true)
            {
                return other.Id;
            }
        }

        if (!isDecided)
        {
            Needs.Add(new Claimant(entry, claims.NextStamp(entry, now)));
        }

        return null;
    }

    /// <summary>Whether a build can add an entry whose value has another holder, because the claim lists the document or can do so here.</summary>
    public bool MayShare(CollectionCopy copy, IndexEntry entry) =>
        tickets.Any(ticket => ticket.Kind == TicketKind.Shared && ticket.Concerns(entry) && claims.IsValid(ticket, entry, now))
        || (table.IsLocal(copy, entry.Claim.Key) && claims.ClaimantsOf(entry).Length < IndexLimits.MaxHolders);
}
