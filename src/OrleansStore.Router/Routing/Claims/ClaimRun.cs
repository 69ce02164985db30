using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Claims;

/// <summary>Gets and keeps the tickets with which one write or build gains unique values. infra/docs/design/indexes.md explains the protocol.</summary>
/// <remarks>Nothing here decides a request. The write is repeated under the same id, and its bucket checks the tickets.</remarks>
internal sealed class ClaimRun
{
    // A writer uses its ticket after about two round trips. A rival that did not wait would void it, and be treated likewise.
    private const int GraceRoundTrips = 4;
    private const int MaxDoublings = 4;

    private static readonly TimeSpan GraceMargin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);

    private readonly List<(KeyspaceId Keyspace, IndexEntry Entry, ClaimTicket Ticket)> _tickets = [];
    private int _rounds;

    /// <summary>Whether the claim also lists a document whose value is taken. A build needs that, because its documents already have their values.</summary>
    public bool ListsDuplicates { get; init; }

    /// <summary>All tickets, for a write to one bucket.</summary>
    public byte[]? Tickets => ClaimTicket.Encode(_tickets.ConvertAll(static each => each.Ticket));

    /// <summary>Returns how long the ticket of another writer is respected.</summary>
    public static TimeSpan GraceAt(TimeSpan distance) => GraceMargin + (GraceRoundTrips * distance);

    /// <summary>Whether a branch of a transaction puts or deletes one key, so that its bucket can check what the key holds afterwards.</summary>
    public static bool Writes(Transaction transaction, bool succeeded, StoreKey key) =>
        transaction.BranchOf(succeeded).Any(step => step.Kind is OperationKind.Put or OperationKind.Delete && step.Key == key);

    /// <summary>Returns the tickets for the documents and claims that a share of a transaction names.</summary>
    public byte[]? TicketsFor(KeyspaceId keyspace, Transaction share) => ClaimTicket.Encode([.. _tickets
        .Where(each => each.Keyspace == keyspace && each.Entry.Document is var document
            && (share.AllOperations.Any(step => step.Key == document) || share.Guards.Any(guard => guard.Key == each.Entry.Claim.LockKey)))
        .Select(static each => each.Ticket)]);

    /// <summary>Gets tickets for a write. Returns the failure; null if the write should be repeated.</summary>
    /// <param name="steps">Reaches the keyspace of the claims.</param>
    /// <param name="needed">The result of the last attempt.</param>
    /// <param name="isWritten">Tells the keys of that keyspace that the same branch of the write puts or deletes.</param>
    public async Task<WriteResult?> TryAcquireAsync(StepSender steps, NeededClaims needed, Predicate<StoreKey> isWritten)
    {
        try
        {
            await AcquireAsync(steps, needed, isWritten);
            return null;
        }
        catch (StoreException failure)
        {
            return failure.Code switch
            {
                ErrorCode.Throttled => steps.Environment.ThrottledWrite(),
                ErrorCode.DiskFull => new WriteResult(WriteStatus.DiskFull, Revision.None),
                _ => new WriteResult(WriteStatus.Unavailable, Revision.None),
            };
        }
    }

    /// <inheritdoc cref="TryAcquireAsync"/>
    /// <exception cref="StoreException">A bucket is out of reach, or other writers have kept a value until the deadline.</exception>
    public async Task AcquireAsync(StepSender steps, NeededClaims needed, Predicate<StoreKey> isWritten)
    {
        _tickets.RemoveAll(each => each.Keyspace == steps.Keyspace && each.Ticket.Kind != TicketKind.Yielded
            && needed.Claimants.Any(need => need.Entry.Key == each.Entry.Key));

        // Writers that each hold a value of the other must not give up at the same time, and must allow more time if they keep losing their tickets.
        var factor = (1 << Math.Min(_rounds++, MaxDoublings)) * (1 + (steps.Environment.Random.Next(1024) / 1024.0));
        var (grace, pause, started) = (GraceAt(steps.Environment.Client.Distance) * factor, FirstPause, steps.Environment.Now);
        List<Claimant> pending = [.. needed.Claimants.Where(static need => need.Stamp != WallTime.Zero)], ended = [], passed = [];
        while (await ReserveAsync(steps, needed.Succeeded, pending, ended, passed) is { } obstacles)
        {
            if (obstacles.Count == 0)
            {
                return;
            }

            var written = obstacles.ToLookup(each => isWritten(each.Entry.Document));
            foreach (var (own, _) in await steps.RevokeAsync(written[true], TimeSpan.Zero))
            {
                passed.Add(own);
                Add(steps, TicketKind.Yielded, needed.Succeeded, own, rival: pending.Find(need => Share(need, own))!);
            }

            // The time of a bucket does not advance while it is ahead of the clocks, so the wait also ends by the local clock.
            var standings = await steps.RevokeAsync(written[false], steps.Environment.Now - started < grace ? grace : TimeSpan.Zero);
            ended = [.. standings.Where(static each => each.Standing == Standing.Fenced).Select(static each => each.Claimant)];
            foreach (var (holder, _) in standings.Where(static each => each.Standing.HasFlag(Standing.Holds)))
            {
                if (ListsDuplicates && steps.Environment.KnowsDocumentVersions
                    && obstacles.Union(passed).Count(other => Share(other, holder)) < IndexLimits.MaxHolders)
                {
                    passed.Add(holder);
                }
                else if (pending.Find(need => Share(need, holder)) is { } refused && pending.Remove(refused))
                {
                    Add(steps, TicketKind.Taken, needed.Succeeded, refused, holder);
                }
            }

            if (standings.Exists(each => each.Standing == Standing.Pending && pending.Exists(need => Share(need, each.Claimant))))
            {
                await steps.PauseAsync(pause);
                pause = pause < grace / 4 ? 2 * pause : pause;
            }
        }

        // The bucket of a claim does not have the build yet, or any more. The write finds out which.
        await steps.PauseAsync(FirstPause * factor);
    }

    private static bool Share(Claimant left, Claimant right) => left.Entry.Claim.Digest == right.Entry.Claim.Digest;

    /// <summary>Reserves values, and takes those that were granted off the list.</summary>
    /// <returns>The other claimants of the remaining ones; null if a bucket does not know a build.</returns>
    private async Task<List<Claimant>?> ReserveAsync(StepSender steps, bool succeeded, List<Claimant> pending, List<Claimant> ended, List<Claimant> passed)
    {
        var answers = await steps.SendAsync(
            pending, static need => need.Entry.Claim.Key, group => new IndexStep.Claim(group, Of(ended, group), Of(passed, group)));
        if (answers.Exists(static answer => answer.Result is null))
        {
            return null;
        }

        List<Claimant> obstacles = [.. answers.SelectMany(static answer => Claimant.Decode(answer.Result))];
        foreach (var granted in pending.FindAll(need => !obstacles.Exists(other => Share(need, other))))
        {
            pending.Remove(granted);
            var holder = ListsDuplicates ? passed.Find(other => Share(granted, other)) : null;
            Add(steps, holder is null ? TicketKind.Granted : TicketKind.Shared, succeeded, granted, holder);
        }

        return obstacles;

        static ImmutableArray<Claimant> Of(List<Claimant> others, ImmutableArray<Claimant> group) =>
            [.. others.Where(other => group.Any(need => Share(need, other)))];
    }

    private void Add(StepSender steps, TicketKind kind, bool succeeded, Claimant claimant, Claimant? rival) => _tickets.Add((
        steps.Keyspace, claimant.Entry,
        new ClaimTicket(kind, succeeded, claimant.Entry.Claim.Digest, claimant.Entry.Id, claimant.Stamp, rival?.Entry.Id ?? default)));
}
