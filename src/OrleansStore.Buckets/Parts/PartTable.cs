using System.Collections.Immutable;
using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Parts;

/// <summary>The attempts at transactions over several buckets that a bucket has voted on, and the locks of those that are not concluded.</summary>
/// <remarks>
/// <para><strong>A vote is given once.</strong> An attempt is voted on only while it is at most <see cref="Window"/> old, and remembered for longer. Applied time never falls, so that a late copy finds the vote, or is too
/// old.</para>
/// <para>What was performed is remembered until all buckets have performed theirs: one that is away for long asks for it when it is back.</para>
/// </remarks>
internal sealed class PartTable(BucketLimits limits)
{
    /// <summary>The most attempts that are remembered; past that the bucket votes on no others.</summary>
    public const int MaxParts = 100_000;

    private const int MaxForgetsPerCommand = 16;

    // How many are looked at where the oldest have to stay.
    private const int MaxLooksPerCommand = 64;
    private static readonly TimeSpan LongestWindow = TimeSpan.FromMinutes(2);

    private ByteTree<PartById> _items = new();

    // Invariant: exactly the items that are prepared.
    private readonly Dictionary<PartId, PreparedPart> _prepared = [];

    public int Count => _items.Count;

    public IReadOnlyCollection<PreparedPart> Prepared => _prepared.Values;

    /// <summary>What the prepared parts have locked.</summary>
    public KeyLocks Locks { get; } = new();

    /// <summary>How long an attempt may be voted on. Requests are remembered for several times as long: a late attempt must find what an earlier one has done.</summary>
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

    /// <summary>What is known of an attempt; null for nothing.</summary>
    public PartState? Find(PartId id) => FindItem(id)?.State;

    public PreparedPart? FindPrepared(PartId id) => _prepared.GetValueOrDefault(id);

    /// <summary>Whether a request waits for its conclusion here.</summary>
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

    /// <summary>Notes that the bucket does not take part in an attempt, whatever it has voted.</summary>
    public void Refuse(PartId id)
    {
        if (FindPrepared(id) is { } prepared)
        {
            Unlock(prepared);
        }

        _items.Put(PartItem.Create(id, PartState.Refused).Bytes);
    }

    /// <summary>Notes that all buckets have performed their parts.</summary>
    public void Finish(PartId id)
    {
        if (Find(id) == PartState.Committed)
        {
            _items.Put(PartItem.Create(id, PartState.Finished).Bytes);
        }
    }

    /// <summary>The oldest parts that were performed while others may not know it, and that are old enough for their sender to have told them.</summary>
    public IEnumerable<(PartId Id, ImmutableArray<Participant> Others)> FindUnfinished(WallTime now)
    {
        var cursor = _items.Current.Seek([]);
        for (var i = 0; i < MaxLooksPerCommand && cursor.MoveNext(); i++)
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

    /// <summary>All parts that were performed while other buckets may not know it, however young.</summary>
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

    /// <summary>Forgets what nobody will ask for any more, the oldest first, as much as one command may.</summary>
    public void ForgetOld(WallTime now)
    {
        if (_items.Count == 0)
        {
            return;
        }

        List<byte[]>? old = null;
        var cursor = _items.Current.Seek([]);
        for (var i = 0; i < MaxLooksPerCommand && cursor.MoveNext(); i++)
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

    private PartItem? FindItem(PartId id)
    {
        Span<byte> key = stackalloc byte[PartItem.KeyBytes];
        PartItem.WriteKey(key, id);
        return _items.Find(key) is { } item ? new PartItem(item) : null;
    }

    private void Lock(PreparedPart prepared)
    {
        _prepared.Add(prepared.Part.Id, prepared);
        Locks.Add(prepared.Part.Transaction);
    }

    private void Unlock(PreparedPart prepared)
    {
        _prepared.Remove(prepared.Part.Id);
        Locks.Remove(prepared.Part.Transaction);
    }
}
