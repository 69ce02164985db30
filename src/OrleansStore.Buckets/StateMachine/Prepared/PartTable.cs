using System.Collections.Immutable;
using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Parts;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.StateMachine.Prepared;

/// <summary>The attempts at cross-bucket transactions that a bucket has voted on, and the locks of the prepared ones.</summary>
/// <remarks>
/// <para>
/// <strong>A vote is given once.</strong> An attempt is voted on only while it is at most <see cref="Window"/> old, and is remembered for longer. Applied time
/// never decreases, so a delayed request either finds the vote or is too old.
/// </para>
/// <para>A committed part is remembered until all buckets have committed, because a bucket that returns from a long outage will ask for the outcome.</para>
/// </remarks>
internal sealed class PartTable(BucketLimits limits)
{
    /// <summary>The most attempts that are remembered; past that the bucket votes on no others.</summary>
    public const int MaxParts = 100_000;

    private const int MaxForgetsPerCommand = 16;

    // The maximum number of attempts examined per command, in case the oldest ones cannot be forgotten yet.
    private const int MaxChecksPerCommand = 64;
    private static readonly TimeSpan LongestWindow = TimeSpan.FromMinutes(2);

    private ByteTree<PartById> _items = new();

    // Invariant: exactly the items that are prepared.
    private readonly Dictionary<PartId, PreparedPart> _prepared = [];

    // Null if no part is prepared, or if it has to be searched again.
    private PreparedPart? _oldest;

    public int Count => _items.Count;

    public IReadOnlyCollection<PreparedPart> Prepared => _prepared.Values;

    /// <summary>The part that has been prepared longest; null if there is none. Every turn reads it, so it is cached until that part is resolved.</summary>
    public PreparedPart? Oldest => _oldest ??= FindOldest();

    /// <summary>The locks held by prepared parts.</summary>
    public KeyLocks Locks { get; } = new();

    /// <summary>
    /// How long an attempt may be voted on. Requests are remembered several times as long, because a late attempt must find the result of an earlier one.
    /// </summary>
    public TimeSpan Window { get; } = limits.KeyRetention / 4 < LongestWindow ? limits.KeyRetention / 4 : LongestWindow;

    public TreeView<PartById> View() => _items.View();

    /// <inheritdoc cref="ByteTree{TKey}.Fork"/>
    public PartTable Fork()
    {
        var fork = new PartTable(limits) { _items = _items.Fork() };
        foreach (var prepared in _prepared.Values)
        {
            fork.Lock(prepared);
        }

        return fork;
    }

    /// <summary>Whether an attempt may be voted on. One that is too old never may again.</summary>
    public bool IsInTime(PartId id, WallTime now) => !IsOver(id, now) && id.Made - now <= limits.AllowedClockLead;

    /// <summary>Whether an attempt that is not remembered will never be voted on.</summary>
    public bool IsOver(PartId id, WallTime now) => now - id.Made > Window;

    /// <summary>Returns the state of an attempt, or null if it is unknown.</summary>
    public PartState? Find(PartId id) => FindItem(id)?.State;

    public PreparedPart? FindPrepared(PartId id) => _prepared.GetValueOrDefault(id);

    /// <summary>Whether a request has a prepared part here.</summary>
    public bool IsPending(RequestId request)
    {
        if (request.Form != RequestIdForm.None)
        {
            foreach (var prepared in _prepared.Values)
            {
                if (prepared.Part.Identity.Id == request)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>How many answers will have to be remembered for requests of a form.</summary>
    public int CountPending(RequestIdForm form)
    {
        var count = 0;
        foreach (var prepared in _prepared.Values)
        {
            count += prepared.Part.Identity.Id.Form == form ? 1 : 0;
        }

        return count;
    }

    public void Prepare(TransactionPart part, WallTime now)
    {
        var prepared = new PreparedPart(part, now + part.Patience);
        var replaced = _items.Put(PartItem.CreatePrepared(prepared).Bytes);
        Invariant.Check(replaced is null, "a bucket votes once");
        Lock(prepared);
    }

    public void Commit(PreparedPart prepared)
    {
        Unlock(prepared);
        _items.Put(PartItem.CreateCommitted(prepared.Part.Id, prepared.Part.Others).Bytes);
    }

    /// <summary>Records a no vote or an abort, and releases the attempt's locks.</summary>
    public void Refuse(PartId id)
    {
        if (FindPrepared(id) is { } prepared)
        {
            Unlock(prepared);
        }

        _items.Put(PartItem.Create(id, PartState.Refused).Bytes);
    }

    /// <summary>Records that all buckets have committed their parts.</summary>
    public void Finish(PartId id)
    {
        if (Find(id) == PartState.Committed)
        {
            _items.Put(PartItem.Create(id, PartState.Finished).Bytes);
        }
    }

    /// <summary>Returns the oldest committed parts that are past the voting window and whose other buckets may still not know the outcome.</summary>
    public IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> FindUnfinished(WallTime now)
    {
        var cursor = _items.Current.Seek([]);
        for (var i = 0; i < MaxChecksPerCommand && cursor.MoveNext(); i++)
        {
            var item = new PartItem(cursor.Current);
            if (!IsOver(item.Id, now))
            {
                yield break;
            }

            if (item.State == PartState.Committed)
            {
                yield return (item.Id, item.ReadOthers());
            }
        }
    }

    /// <summary>Returns all committed parts, of any age, whose other buckets may not know the outcome.</summary>
    public IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> FindAllUnfinished()
    {
        for (var cursor = _items.Current.Seek([]); cursor.MoveNext();)
        {
            if (new PartItem(cursor.Current) is { State: PartState.Committed } item)
            {
                yield return (item.Id, item.ReadOthers());
            }
        }
    }

    /// <summary>Forgets finished and refused attempts that are past the voting window, oldest first, up to the limit for one command.</summary>
    public void ForgetOld(WallTime now)
    {
        if (_items.Count == 0)
        {
            return;
        }

        List<byte[]>? old = null;
        var cursor = _items.Current.Seek([]);
        for (var i = 0; i < MaxChecksPerCommand && cursor.MoveNext(); i++)
        {
            var item = new PartItem(cursor.Current);
            if (!IsOver(item.Id, now) || old?.Count == MaxForgetsPerCommand)
            {
                break;
            }

            if (item.State is PartState.Finished or PartState.Refused)
            {
                (old ??= []).Add(item.Bytes);
            }
        }

        old?.ForEach(item => _items.Remove(PartById.Of(item)));
    }

    /// <summary>Adds an attempt of a snapshot.</summary>
    public void Restore(PartItem item, PreparedPart? prepared)
    {
        _items.Put(item.Bytes);
        if (prepared is not null)
        {
            Lock(prepared);
        }
    }

    private static bool IsOlder(PreparedPart part, PreparedPart other) =>
        part.SettleAt == other.SettleAt ? part.Part.Id.Attempt < other.Part.Id.Attempt : part.SettleAt < other.SettleAt;

    private PreparedPart? FindOldest()
    {
        PreparedPart? oldest = null;
        foreach (var prepared in _prepared.Values)
        {
            oldest = oldest is null || IsOlder(prepared, oldest) ? prepared : oldest;
        }

        return oldest;
    }

    private PartItem? FindItem(PartId id)
    {
        Span<byte> key = stackalloc byte[PartItem.KeyBytes];
        PartItem.WriteKey(key, id);
        return _items.Find(key) is { } item ? new PartItem(item) : null;
    }

    private void Lock(PreparedPart prepared)
    {
        _prepared.Add(prepared.Part.Id, prepared);
        _oldest = _oldest is not null && IsOlder(prepared, _oldest) ? prepared : _oldest;
        Locks.Add(prepared.Part.Transaction);
    }

    private void Unlock(PreparedPart prepared)
    {
        _prepared.Remove(prepared.Part.Id);
        _oldest = ReferenceEquals(_oldest, prepared) ? null : _oldest;
        Locks.Remove(prepared.Part.Transaction);
    }
}
