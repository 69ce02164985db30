using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The changes of one revision of a bucket, limited to those requested. Immutable, and shared by all watchers.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Time">When it was applied, by the bucket's time.</param>
/// <param name="Changes">The changes in order; at least one.</param>
public sealed record RevisionChanges(Revision Revision, WallTime Time, ImmutableArray<RecordChange> Changes)
{
    // Reduced variants, created on first use. Watchers share them because derived data, such as the JSON of a change, is cached per object. These fields do not
    // take part in equality.
    private RevisionChanges? _withoutPrevious;
    private RevisionChanges? _withoutValues;
    private RevisionChanges? _withoutBoth;
    private RevisionChanges? _whole;

    private RevisionChanges(RevisionChanges original) => (Revision, Time, Changes) = (original.Revision, original.Time, original.Changes);

    /// <summary>Omits the changes outside a range.</summary>
    /// <returns>This instance if all changes are in the range; null if none is.</returns>
    public RevisionChanges? Within(KeyRange range)
    {
        var inside = 0;
        foreach (var change in Changes)
        {
            inside += range.Contains(change.Key) ? 1 : 0;
        }

        return inside == 0 ? null
            : inside == Changes.Length ? this
            : this with { Changes = Changes.RemoveAll(change => !range.Contains(change.Key)) };
    }

    /// <summary>Omits values, previous records or both.</summary>
    /// <returns>An instance that is shared by all calls with the same arguments; this instance if there is nothing to omit.</returns>
    public RevisionChanges Reduce(bool includeValues, bool includePrevious)
    {
        if (includeValues && includePrevious)
        {
            return this;
        }

        ref var known = ref _withoutBoth;
        if (includeValues)
        {
            known = ref _withoutPrevious;
        }
        else if (includePrevious)
        {
            known = ref _withoutValues;
        }

        return known ?? Interlocked.CompareExchange(ref known, Make(includeValues, includePrevious), null) ?? known!;
    }

    /// <summary>Returns the instance from which <see cref="Reduce"/> created this one, or this instance if nothing was omitted.</summary>
    public RevisionChanges ToWhole() => _whole ?? this;

    /// <summary>Counts the bytes of keys and values, including the values of previous records.</summary>
    public long CountBytes()
    {
        var bytes = 0L;
        foreach (var change in Changes)
        {
            bytes += change.Key.Bytes.Length + (change.Record?.Value.Length ?? 0) + (change.Previous?.Value.Length ?? 0);
        }

        return bytes;
    }

    /// <summary>Compares revision, time and changes.</summary>
    public bool Equals(RevisionChanges? other) => other is not null && Revision == other.Revision && Time == other.Time && Changes == other.Changes;

    /// <inheritdoc/>
    public override int GetHashCode() => unchecked(((int)Revision.Value * 397) ^ (int)Time.UnixMilliseconds);

    private RevisionChanges Make(bool includeValues, bool includePrevious)
    {
        var isSame = true;
        var changes = ImmutableArray.CreateBuilder<RecordChange>(Changes.Length);
        foreach (var change in Changes)
        {
            changes.Add(change.Reduce(includeValues, includePrevious));
            isSame &= ReferenceEquals(change, changes[^1]);
        }

        return isSame ? this : new RevisionChanges(Revision, Time, changes.MoveToImmutable()) { _whole = this };
    }
}
