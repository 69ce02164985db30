namespace OrleansStore.Http.Budgets;

/// <summary>One request's share of the <see cref="AnswerBudget"/>. Each method replaces the previous reservation.</summary>
internal sealed class AnswerLease(AnswerBudget budget, IOverflowUser? user = null)
{
    /// <summary>A response of this size is not counted, because it fits into the server's output buffer.</summary>
    public const int FreeBytes = PacedOutput.PieceBytes;

    /// <summary>A page is refused instead of being made shorter than this.</summary>
    public const int LeastPageBytes = 64 * 1024;

    // While the store assembles a page, it holds up to about three times the page size: the replies of the buckets and the selected records.
    private const int GatheringFactor = 3;

    private long _held;
    private IDisposable? _overflow;

    /// <summary>Reserves memory of the overflow, for a request that the budget has refused.</summary>
    public bool TryReserveOverflow(long bytes)
    {
        Release();
        return (_overflow = user?.TryTake(budget.Overflow, bytes)) is not null;
    }

    /// <summary>Reserves the memory for assembling a page, and returns the size that the page may have.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: there is too little memory.</exception>
    public int ReservePage(int mostBytes)
    {
        Release();
        return TakePage(mostBytes, out _held);
    }

    /// <summary>As <see cref="ReservePage"/>, but the caller returns <paramref name="taken"/> to the budget.</summary>
    public int TakePage(int mostBytes, out long taken)
    {
        var least = GatheringFactor * Math.Min(LeastPageBytes, mostBytes);
        taken = budget.Take(least, GatheringFactor * mostBytes);
        return taken > 0 || TryReserveOverflow(least) ? (int)(Math.Max(taken, least) / GatheringFactor) : throw AnswerBudget.Throttled();
    }

    /// <summary>Reserves memory that the request can do without, if the budget is nearly unused.</summary>
    public bool TryReserveSpare(long bytes)
    {
        Release();
        _held = budget.Used + bytes <= budget.Capacity / 4 ? budget.Take(bytes, bytes) : 0;
        return _held > 0;
    }

    /// <summary>Waits for memory. It holds none meanwhile.</summary>
    public async ValueTask ReserveAsync(long bytes, CancellationToken cancellationToken)
    {
        Release();
        if (ChargeFor(bytes) is > 0 and var charge)
        {
            await budget.TakeAsync(charge, cancellationToken);
            _held = charge;
        }
    }

    /// <summary>Sets the reservation to the size of a response that exists already.</summary>
    /// <param name="bytes">Its size.</param>
    /// <param name="mayRefuse">False if it must be sent, as the result of a write must. The budget may then be overdrawn.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: there is no memory for it.</exception>
    public void Resize(long bytes, bool mayRefuse)
    {
        var more = ChargeFor(bytes) - _held;
        if (more <= 0 || !mayRefuse)
        {
            budget.Return(-more);
        }
        else if (budget.Take(more, more) == 0)
        {
            more = TryReserveOverflow(bytes) ? 0 : throw AnswerBudget.Throttled();
        }

        _held += more;
    }

    /// <summary>As <see cref="Resize"/>, but it keeps a reservation that is larger.</summary>
    public void Cover(long bytes, bool mayRefuse) => Resize(Math.Max(bytes, _held), mayRefuse);

    public void Release()
    {
        budget.Return(Interlocked.Exchange(ref _held, 0));
        _overflow?.Dispose();
    }

    // Waiters share three quarters of the budget. So only one response that counts as a half exists at a time, and it leaves memory for other callers.
    private long ChargeFor(long bytes) => bytes <= FreeBytes ? 0 : Math.Min(bytes, budget.Capacity / 2);
}
