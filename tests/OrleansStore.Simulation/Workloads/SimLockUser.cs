using OrleansStore.Service;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation.Workloads;

/// <summary>Takes a lock, writes under it, and gives it back, forgets it, or sleeps so long that it has lost it and writes all the same.</summary>
internal sealed class SimLockUser(SimCluster cluster, int number) : SimUser(cluster)
{
    // What is left of the time to live for clocks that do not run alike: they are 4 % apart at most.
    private const double Trust = 0.9;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private ulong _lastMark;

    private TimeSpan Now => World.Time;

    /// <summary>The key that a lock protects.</summary>
    public static StoreKey ProtectedBy(StoreKey name) => StoreKey.FromText($"{name.GetText()}/protected");

    protected override async Task WorkAsync()
    {
        while (!IsStopped)
        {
            await World.Delay(World.Milliseconds(1_000));
            if (!IsStopped)
            {
                await UseAsync(StoreKey.FromText($"{{lock-{Next(2)}}}"), TimeSpan.FromMilliseconds(1_000 + Next(3_000)));
            }
        }
    }

    private async Task UseAsync(StoreKey name, TimeSpan timeToLive)
    {
        var sentAt = Now;
        var asked = new LockToken(name, Revision.None, ((ulong)number << 32) | ++_lastMark);
        if (await WriteAsync(Transaction.Of(Operation.Lock(asked, timeToLive, waits: Next(3) > 0))) is not { Status: WriteStatus.Applied } taken)
        {
            return;
        }

        var token = new LockToken(name, taken.Revision, asked.Nonce);
        var standing = taken.Operations is [OperationOutcome.Created] ? (bool?)true : null;
        for (var questions = 0; standing is null && questions < 20 && !IsStopped; questions++)
        {
            sentAt = Now;
            standing = await AskAsync(token);
        }

        if (standing != true)
        {
            return;
        }

        Cluster.Reached("lock held");
        Believe(token, sentAt, timeToLive);
        await HoldAsync(token, timeToLive);
        Cluster.Checks.Locks.ObserveEndOfBelief(token);
        if (Next(3) > 0)
        {
            await WriteAsync(Transaction.Of(Operation.Delete(token.Key)));
        }
        else
        {
            Cluster.Reached("lock of a dead holder");
        }
    }

    private async Task HoldAsync(LockToken token, TimeSpan timeToLive)
    {
        for (var steps = 1 + Next(6); steps > 0 && !IsStopped; steps--)
        {
            // At times it stands still, and does not know for how long.
            await World.Delay(Next(6) == 0 ? timeToLive * 2 : World.Milliseconds((int)timeToLive.TotalMilliseconds / 3));
            if (Next(2) == 0)
            {
                var sentAt = Now;
                switch (await AskAsync(token))
                {
                    case true:
                        Believe(token, sentAt, timeToLive);
                        break;
                    case false:
                        Cluster.Checks.Locks.ObserveEndOfBelief(token);
                        break;
                }
            }

            var mark = ((ulong)(0x8000 + number) << 32) | ++_lastMark;
            Cluster.Checks.ObserveProtectedWrite(mark, token);
            var written = await WriteAsync(Transaction.Of(Operation.Put(ProtectedBy(token.Name), SimMarks.ToValue(mark)), Guard.HoldsLock(token)));
            Cluster.Reached($"protected put {written?.Status ?? WriteStatus.OutcomeUnknown}");
            if (written?.Status == WriteStatus.LockLost)
            {
                Cluster.Checks.Locks.ObserveEndOfBelief(token);
                return;
            }
        }
    }

    private void Believe(LockToken token, TimeSpan sentAt, TimeSpan timeToLive)
    {
        // Whose clock runs too fast by a third ends locks too early.
        if (!Cluster.Faults.DriftIsBeyondBound)
        {
            Cluster.Checks.Locks.ObserveBelief(token, sentAt + (timeToLive * Trust));
        }
    }

    /// <returns>Whether the lock is held; null where others hold it, or there was no answer.</returns>
    private async Task<bool?> AskAsync(LockToken token)
    {
        var timeout = TimeSpan.FromSeconds(2);
        if (AnyStore() is not { } store)
        {
            await World.Delay(TimeSpan.FromMilliseconds(100));
            return null;
        }

        var call = store.ReadAsync(token.Key, ReadConsistency.Linearizable, new RequestContext(timeout, Insider), CancellationToken.None).AsTask();
        if (!await AnswersWithinAsync(call, timeout + Grace))
        {
            return null;
        }

        return (await call).Result switch
        {
            { Status: ReadStatus.Found, RetryAfter: null } => true,
            { Status: ReadStatus.NotFound } => false,
            _ => null,
        };
    }

    private async Task<WriteResult?> WriteAsync(Transaction transaction)
    {
        var timeout = TimeSpan.FromSeconds(2);
        if (AnyStore() is not { } store)
        {
            return null;
        }

        var call = store.WriteAsync(transaction, default, new RequestContext(timeout, Insider), CancellationToken.None).AsTask();
        return await AnswersWithinAsync(call, timeout + Grace) ? (await call).Result : null;
    }
}
