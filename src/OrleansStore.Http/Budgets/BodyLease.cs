using System.IO.Pipelines;

namespace OrleansStore.Http.Budgets;

/// <summary>One request's share of the body budget, and how far its body was read. One request uses it, but others may call <see cref="Evict"/>.</summary>
/// <param name="budget">The budget.</param>
/// <param name="user">The request; null if it may not use the overflow.</param>
internal sealed class BodyLease(BodyBudget budget, IOverflowUser? user = null)
{
    private Action? _returnOverflow;
    private long _taken;
    private PipeReader? _reader;
    private volatile bool _isEvicted;

    /// <summary>The bytes of the body that were read.</summary>
    public long BytesRead { get; set; }

    /// <summary>Whether reading has begun. Until then, a client that sent <c>Expect: 100-continue</c> has not received 100 Continue.</summary>
    public bool IsStarted { get; set; }

    /// <summary>Whether the body was read to its end.</summary>
    public bool IsCompleted { get; set; }

    /// <summary>Whether the facade has decided to drain an unneeded body or to close the connection.</summary>
    public bool IsSettled { get; set; }

    /// <summary>Whether the connection broke during a read. The server reports that only later, and its reader must not be used again.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Whether the connection closes after the response.</summary>
    public bool EndsConnection { get; set; }

    /// <summary>When the reader first had to wait for the body, by the budget's clock.</summary>
    public long AwaitedSince { get; private set; }

    /// <summary>Whether the body was evicted in favor of a faster one. The rest of it is not needed.</summary>
    public bool IsEvicted => _isEvicted;

    /// <summary>The part of the budget that it holds, in bytes.</summary>
    public long Taken => Volatile.Read(ref _taken);

    /// <summary>Reserves more bytes from the budget.</summary>
    public bool TryTake(long bytes)
    {
        if (_isEvicted || !budget.TryTake(this, bytes))
        {
            var share = _isEvicted ? null : user?.TryTake(budget.Overflow, bytes);
            _returnOverflow += share is null ? null : share.Dispose;
            return share is not null;
        }

        Interlocked.Add(ref _taken, bytes);
        return true;
    }

    /// <summary>Records that the request is waiting for the next piece.</summary>
    /// <param name="reader">The reader of the body. Its pending read is cancelled if the body is evicted.</param>
    /// <param name="now">The time by the budget's clock.</param>
    public void Await(PipeReader reader, long now)
    {
        if (_reader is null)
        {
            AwaitedSince = now;
            _reader = reader;
            budget.Await(this);
        }
    }

    /// <summary>Records that the request is no longer waiting.</summary>
    public void Arrive()
    {
        if (_reader is not null)
        {
            budget.Leave(this);
            _reader = null;
        }
    }

    /// <summary>Releases all reserved bytes immediately and cancels the wait. The reader drops the buffered bytes shortly afterwards.</summary>
    public void Evict()
    {
        var reader = _reader;
        _isEvicted = true;
        Release();
        if (reader is not null)
        {
            PendingRead.Cancel(reader);
        }
    }

    /// <summary>Releases all reserved bytes.</summary>
    public void Release()
    {
        budget.Return(Interlocked.Exchange(ref _taken, 0));
        _returnOverflow?.Invoke();
    }
}
