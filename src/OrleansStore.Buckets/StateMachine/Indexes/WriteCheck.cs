using System.Collections.Immutable;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Parts;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Indexes;

/// <summary>Checks the final state of the documents and schemas that one write changes, before any is changed.</summary>
/// <param name="table">The records of indexes.</param>
/// <param name="claims">The claims.</param>
/// <param name="revision">The revision of the bucket, for results.</param>
internal sealed class WriteCheck(IndexTable table, ClaimTable claims, Revision revision)
{
    // The last value of each key, in the order of the first changes.
    private readonly OrderedDictionary<StoreKey, ReadOnlyMemory<byte>?> _values = new(1);
    private readonly List<DocumentChange> _changes = new(1);
    private ImmutableArray<KeyRange> _deleted = [];

    // The documents that lose entries, and the number of those entries.
    private (int Documents, int Entries) _removed;

    /// <summary>Whether a write is refused if it removes more than <see cref="IndexLimits.MaxRemovedEntries"/>.</summary>
    public bool LimitsRemovals { get; init; }

    /// <summary>Whether the bucket has reached <see cref="FeatureLevels.DocumentVersions"/>.</summary>
    public bool ChecksVersions { get; init; }

    /// <summary>Notes a put, or with null a deletion.</summary>
    public void Add(StoreKey key, ReadOnlyMemory<byte>? value)
    {
        if (IndexTable.MayConcern(key.Namespace, key.Bytes.Span))
        {
            _values[key] = value;
        }
    }

    public void Delete(KeyRange range)
    {
        _deleted = _deleted.Add(range);
        _values.Keys.Where(range.Contains).ToList().ForEach(key => _values[key] = null);
    }

    /// <summary>Returns the refusal of the write, or the claims that it needs; null if it may be applied.</summary>
    public WriteResult? Run(Transaction transaction, bool succeeded, bool isPrepared, KeyLocks locks, WallTime now)
    {
        if ((FindInvalid() ?? FindTooLargeRange()) is { } invalid)
        {
            return new WriteResult(WriteStatus.InvalidDocument, revision) { Refusal = invalid };
        }

        var tickets = ClaimTicket.Of(transaction).RemoveAll(ticket => ticket.Succeeded != succeeded);
        if (tickets.IsEmpty && !_changes.Exists(static change => change.Gained.Exists(static each => each.IsExclusive)))
        {
            return null;
        }

        var check = new ClaimCheck(table, claims, locks, tickets, now) { NeedsTickets = isPrepared, IsLost = IsLost };
        return (FindUnyielded(tickets, check.Needs) ?? FindDuplicate(check)) is { } duplicate
            ? new WriteResult(WriteStatus.DuplicateValue, revision) { Refusal = duplicate }
            : check.Needs.Count > 0 ? new NeededClaims(succeeded, [.. check.Needs]).ToResult()
            : null;
    }

    private static IndexRefusal Duplicate(BuildEntry value, ReadOnlyMemory<byte> refused, ReadOnlyMemory<byte> holder) => new(
        CollectionName.DocumentOf(value.Entry.Collection.Span, refused.Span), value.Build.Name, "",
        CollectionName.DocumentOf(value.Entry.Collection.Span, holder.Span));

    private IndexRefusal? FindInvalid()
    {
        var (entries, unique) = (0, 0);
        foreach (var (key, value) in _values)
        {
            if (table.Compare(key, table.Find(key), value, isApplied: false) is { } change)
            {
                if (CountRemovals(change) is { } excess)
                {
                    return excess;
                }

                _changes.Add(change.Lost.Count > 1 ? change.WithExclusiveLosses() : change);
                (entries, unique) = (entries + change.Gained.Count, unique + change.Gained.Count(static each => each.IsExclusive));
                var refusal = change.Refusal ?? (ChecksVersions ? change.FindLaterRefusal() : null);
                if (refusal is not null || entries > IndexLimits.MaxAddedEntries || unique > IndexLimits.MaxGainedValues)
                {
                    return refusal ?? new IndexRefusal(key, "", $"One write may add {IndexLimits.MaxAddedEntries} index entries to a bucket, "
                        + $"of which {IndexLimits.MaxGainedValues} may be unique. Write fewer documents at a time.");
                }
            }
            else if (value is { } schema && CollectionName.OfSchema(key) is { IsEmpty: false } name && FindProblem(name, schema) is { } problem)
            {
                return new IndexRefusal(new StoreKey(key.Namespace, key.Bytes.ToArray()), "", RefusalCodec.Shorten(problem));
            }
        }

        return null;
    }

    private IndexRefusal? FindTooLargeRange() => !LimitsRemovals || _deleted.IsEmpty || !table.HasCopies() ? null : _deleted
        .SelectMany(range => table.Reader.Range(range))
        .Where(record => IndexTable.MayConcern(record.Namespace, record.Key.Span) && !_values.ContainsKey(record.DetachedKey))
        .Select(record => table.Compare(record.DetachedKey, record.Value, after: null, isApplied: false) is { } change ? CountRemovals(change) : null)
        .FirstOrDefault(static refusal => refusal is not null);

    private IndexRefusal? CountRemovals(DocumentChange change)
    {
        _removed = (_removed.Documents + Math.Sign(change.Lost.Count), _removed.Entries + change.Lost.Count);
        return LimitsRemovals && _removed is { Documents: > IndexLimits.FewDocuments, Entries: > IndexLimits.MaxRemovedEntries }
            ? new IndexRefusal(change.Key, "", $"One write may remove {IndexLimits.MaxRemovedEntries} index entries from a bucket. "
                + "Change fewer documents at a time, or delete them by prefix.")
            : null;
    }

    // A record that merely has the key of a schema is an ordinary one, unless it would replace a schema.
    private string? FindProblem(ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> value)
    {
        var (schema, state) = (IndexWriter.TryParse(value, out var problem), table.FindState(name));
        return schema is null ? problem ?? (state.Exists ? "It is no schema. To drop all indexes of the collection, delete the record." : null)
            : schema.NeedsLevel10 && !ChecksVersions ? CollectionSchema.LevelProblem
            : state.Builds.Count(static build => build.Phase is IndexPhase.Retiring or IndexPhase.Purging) >= CollectionState.MaxEndedBuilds
                ? $"The entries of {CollectionState.MaxEndedBuilds} earlier indexes are still being deleted. Try again later."
            : null;
    }

    /// <summary>Finds a document that must give a value to another one but keeps it. It also has the router drop tickets for values that are no gain.</summary>
    private IndexRefusal? FindUnyielded(ImmutableArray<ClaimTicket> tickets, List<Claimant> needs)
    {
        foreach (var change in tickets.IsEmpty ? [] : _changes)
        {
            var kept = change.Kept.ConvertAll(each => new BuildEntry(each.Build, IndexEntry.Of(change.Key, each.Build.Id, each.Values)));
            foreach (var value in kept.Concat(change.Gained.Where(static each => each.IsExclusive)))
            {
                if (tickets.FirstOrDefault(ticket => ticket.Kind == TicketKind.Yielded && ticket.Concerns(value.Entry)) is { } yielded)
                {
                    return Duplicate(value, refused: yielded.Rival, holder: yielded.Id);
                }
            }

            // Such a ticket would hide the document from a guard on the holders of its value.
            needs.AddRange(kept.Where(value => tickets.Any(ticket => ticket.Kind == TicketKind.Granted && ticket.Concerns(value.Entry)))
                .Select(static value => new Claimant(value.Entry, WallTime.Zero)));
        }

        return null;
    }

    private IndexRefusal? FindDuplicate(ClaimCheck check)
    {
        Dictionary<UInt128, IndexEntry>? gained = _changes.Count > 1 ? [] : null;
        foreach (var change in _changes)
        {
            foreach (var value in change.Gained.Where(static each => each.IsExclusive))
            {
                var entry = value.Entry;
                if ((gained?.TryAdd(entry.Claim.Digest, entry) == false ? gained[entry.Claim.Digest].Id : check.FindHolder(change.Copy, entry)) is { } holder)
                {
                    return Duplicate(value, entry.Id, holder);
                }
            }
        }

        return null;
    }

    private bool IsLost(IndexEntry entry) => _values.ContainsKey(entry.Document)
        ? _changes.Exists(change => change.Lost.Exists(lost => lost.Entry.Key == entry.Key))
        : _deleted.Any(range => range.Contains(entry.Document));
}
