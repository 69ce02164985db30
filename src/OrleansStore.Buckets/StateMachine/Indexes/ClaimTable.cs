using System.Collections.Immutable;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Keeps the claims of this bucket, and the fences of its documents. infra/docs/design/indexes.md explains the protocol.</summary>
/// <remarks>
/// Invariant: a claim lists every document that has an entry for its value, or a valid ticket. It loses a claimant only when that lacks the entry, and all
/// its tickets are void.
/// </remarks>
internal sealed class ClaimTable(IndexTable table)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    /// <summary>Returns the claimants of an entry's claim, which must be in this bucket.</summary>
    public ImmutableArray<Claimant> ClaimantsOf(IndexEntry entry) => table.Find(entry.Claim.Key) is { } value
        ? Claimant.DecodeClaim(value, id => id.Span.SequenceEqual(entry.Id.Span) ? entry : entry.For(id.Span))
        : [];

    /// <summary>Counts the claimants of a lock key, apart from those for which a write has tickets.</summary>
    public int CountHolders(StoreKey lockKey, ImmutableArray<ClaimTicket> tickets) =>
        ClaimId.TryParse(lockKey) is { } claim && table.Find(claim.Key) is { } value
        ? new FieldReader(value).List(static reader => (Id: reader.Bytes(), Stamp: reader.Time())).Count(each => !tickets.Any(ticket =>
            ticket.Kind == TicketKind.Granted && ticket.Claim == claim.Digest && ticket.Stamp == each.Stamp && ticket.Id.Span.SequenceEqual(each.Id.Span)))
        : 0;

    /// <summary>Returns the stamp that a new ticket for an entry of this bucket should have.</summary>
    public WallTime NextStamp(IndexEntry entry, WallTime now) => Latest(now, FenceOf(entry) + Tick);

    public bool IsValid(ClaimTicket ticket, IndexEntry entry, WallTime now) => ticket.Stamp > now + -Claimant.TicketLifetime && ticket.Stamp > FenceOf(entry);

    /// <summary>Follows a unique entry that was added. If its claim is here, that lists the document, and no other one here keeps a ticket.</summary>
    public void OnGained(CollectionCopy copy, IndexEntry entry, WallTime now)
    {
        if (!table.IsLocal(copy, entry.Claim.Key))
        {
            return;
        }

        var claimants = ClaimantsOf(entry);
        foreach (var other in claimants)
        {
            if (other.Entry != entry && table.IsLocal(copy, other.Entry.Key))
            {
                Fence(other, now);
            }
        }

        // The stamp is too old for a ticket, so losing the value needs no fence. It is above every fence, so no earlier revocation can remove it.
        var own = claimants.FirstOrDefault(each => each.Entry == entry);
        var stamp = Latest(now + -Claimant.TicketLifetime, FenceOf(entry) + Tick);
        if (!(own?.Stamp >= stamp))
        {
            Put(entry, [.. claimants.Where(each => each.Entry != entry), new Claimant(entry, stamp)]);
        }
    }

    /// <summary>Follows a unique entry that was removed. That never needs another bucket, because the keeper releases a claim that is not here.</summary>
    public void OnLost(CollectionCopy copy, IndexEntry entry, WallTime now)
    {
        if (!table.IsLocal(copy, entry.Claim.Key))
        {
            AddTask(entry, beside: entry.Key, now);
        }
        else if (ClaimantsOf(entry) is var claimants && claimants.FirstOrDefault(each => each.Entry == entry) is { } own)
        {
            if (own.Stamp > now + -Claimant.TicketLifetime)
            {
                Fence(own, now);
            }

            Put(entry, claimants.Remove(own));
        }
    }

    /// <inheritdoc cref="IndexStep.Claim"/>
    public List<Claimant> Run(IndexStep.Claim step, WallTime now)
    {
        foreach (var ended in step.Ended)
        {
            Put(ended.Entry, ClaimantsOf(ended.Entry).RemoveAll(each => each.IsCoveredBy(ended)));
        }

        List<Claimant> obstacles = [];
        foreach (var (entry, stamp) in step.Reserved)
        {
            var (claimants, count) = (ClaimantsOf(entry), obstacles.Count);
            obstacles.AddRange(claimants.Where(each => each.Entry != entry && !step.Passed.Any(each.IsCoveredBy)));
            if (obstacles.Count == count)
            {
                var latest = Latest(stamp, claimants.FirstOrDefault(each => each.Entry == entry)?.Stamp ?? stamp);
                Put(entry, [.. claimants.Where(each => each.Entry != entry), new Claimant(entry, latest)]);

                // The writer may fail or die before it uses its ticket.
                AddTask(entry, beside: entry.Claim.Key, now);
            }
        }

        return obstacles;
    }

    /// <inheritdoc cref="IndexStep.Revoke"/>
    public Standing Revoke(Claimant claimant, TimeSpan grace, WallTime now)
    {
        var holds = table.Has(claimant.Entry.Key);
        if (grace > TimeSpan.Zero && (holds || ((now - claimant.Stamp).Duration() < grace && claimant.Stamp > FenceOf(claimant.Entry))))
        {
            return holds ? Standing.Holds : Standing.Pending;
        }

        Fence(claimant, now);
        return holds ? Standing.Holds | Standing.Fenced : Standing.Fenced;
    }

    private static WallTime Latest(WallTime left, WallTime right) => left > right ? left : right;

    private WallTime FenceOf(IndexEntry entry) => table.Find(entry.FenceKey) is { } value ? new FieldReader(value).Time() : WallTime.Zero;

    // A fence expires when no ticket and no new claimant can have its stamp any more.
    private void Fence(Claimant claimant, WallTime now)
    {
        if (claimant.Stamp >= now + -Claimant.TicketLifetime && claimant.Stamp > FenceOf(claimant.Entry))
        {
            table.Put(claimant.Entry.FenceKey, new FieldWriter().Time(claimant.Stamp).ToArray(), claimant.Stamp + Claimant.TicketLifetime + Tick);
        }
    }

    // The background worker reads tasks and later deletes them by key, so a key must never be reused. A timestamp is not unique enough, because the bucket's
    // time stops advancing while it is ahead of the system clocks. Each key therefore includes a sequence number.
    private void AddTask(IndexEntry entry, StoreKey beside, WallTime now)
    {
        var number = 1 + (table.Find(IndexKeys.TaskCount) is { } latest ? new FieldReader(latest).Number() : 0);
        table.Put(IndexKeys.TaskCount, new FieldWriter().Number(number).ToArray());
        table.AddTask(IndexKeys.OfTask(now, number, beside), Claimant.Encode([new Claimant(entry, now)]), now, isUrgent: false);
    }

    private void Put(IndexEntry entry, ImmutableArray<Claimant> claimants)
    {
        if (claimants.IsEmpty)
        {
            table.Remove(entry.Claim.Key);
        }
        else
        {
            table.Put(entry.Claim.Key, Claimant.EncodeClaim(claimants));
        }
    }
}
