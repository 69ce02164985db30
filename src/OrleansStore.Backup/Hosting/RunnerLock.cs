using System.Text;
using OrleansStore.Buckets.Records;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Backup.Hosting;

/// <summary>A store lock that lets one process at a time write or delete the backups of a target, or the lock of one restore.</summary>
/// <remarks>A store that has no space even for deletions grants the lock to no process. The work then runs without it.</remarks>
internal sealed class RunnerLock
{
    public const string Name = BackupKeys.LockName;

    // A crashed runner blocks the next one for this long.
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan KeepInterval = TimeSpan.FromSeconds(3);
    private static readonly RequestContext Context = new(TimeSpan.FromSeconds(10), InternalPrincipal.Store);
    private static readonly RequestContext ReleaseContext = Context with { Timeout = TimeSpan.FromSeconds(2) };

    private readonly IStoreService _store;
    private readonly string _name;
    private readonly LockToken _token;
    private readonly RunnerLock? _outer;

    private RunnerLock(IStoreService store, string name, LockToken token, RunnerLock? outer = null) =>
        (_store, _name, _token, _outer) = (store, name, token, outer);

    public ulong FencingToken => _outer is { IsHeld: false } ? 0 : _token.Fence.Value;

    public bool IsHeld => FencingToken != 0;

    /// <summary>Runs work under the lock. The work is cancelled if the lock is lost.</summary>
    /// <returns>False if another runner held the lock for all of <paramref name="wait"/>.</returns>
    /// <exception cref="StoreException">The store did not serve the request for the lock, or the lock was lost.</exception>
    public static async Task<bool> TryRunAsync(
        IStoreService store, TimeProvider time, IRandomSource random, string name, TimeSpan wait, Func<RunnerLock, CancellationToken, Task> work,
        CancellationToken cancellationToken)
    {
        var request = new AcquireLockRequest(Placement.Keyspace.DefaultName, StoreKey.FromText(name), TimeToLive, identity: default, time)
        {
            Nonce = LockNonce.Create(Placement.Keyspace.DefaultName, random.NextUInt64()),
            Wait = wait,
            Value = Encoding.UTF8.GetBytes(store.Datacenter),
        };
        var reply = await request.RunAsync(store, Context, cancellationToken);
        if (reply.Status == CoordinationStatus.Busy)
        {
            return false;
        }

        if (reply.Write?.Status is WriteStatus.DiskFull or WriteStatus.MemoryFull)
        {
            await work(new RunnerLock(store, name, token: default), cancellationToken);
            return true;
        }

        var held = reply.Status == CoordinationStatus.Ok ? new RunnerLock(store, name, reply.Value) : throw new StoreException(
            ErrorCode.Unavailable,
            $"The lock {name} could not be taken: {reply.Write?.Status}. Its bucket needs a majority. See 'ostore status'.",
            isTransient: true);
        using var working = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var keeping = held.KeepAsync(time, working);
        try
        {
            await work(held, working.Token);
            return true;
        }
        catch (OperationCanceledException) when (working.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw held.Lost();
        }
        finally
        {
            // CancelAsync would run the callbacks on the thread pool, and so leave the scheduler.
            working.Cancel();
            await keeping;

            // If the release fails, the lock expires.
            await new ReleaseLockRequest(held._token, identity: default).RunAsync(store, ReleaseContext, CancellationToken.None);
        }
    }

    /// <summary>Returns false only if a lock is certainly free.</summary>
    public static async Task<bool> MayBeHeldAsync(IStoreService store, string name, CancellationToken cancellationToken) =>
        (await new GetLockRequest(StoreKey.FromText(name)).RunAsync(store, Context, cancellationToken)).Status != CoordinationStatus.NotFound;

    /// <summary>Returns a lock that stands for this one and for another that was taken before it.</summary>
    public RunnerLock Within(RunnerLock outer) => new(_store, _name, _token, outer);

    /// <summary>Returns true only if no other runner has had the lock since it was taken.</summary>
    public async Task<bool> IsStillHeldAsync(CancellationToken cancellationToken) =>
        IsHeld && (await new KeepLockRequest(_token).RunAsync(_store, Context, cancellationToken)).Status == CoordinationStatus.Ok
        && (_outer is null || await _outer.IsStillHeldAsync(cancellationToken));

    /// <summary>Proves with a linearizable read that no other runner has had the lock since it was taken. Without the lock, proves that it is free.</summary>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        await (_outer?.ConfirmAsync(cancellationToken) ?? Task.CompletedTask);
        if (_token.Fence == Revision.None)
        {
            await RequireFreeAsync(cancellationToken);
            return;
        }

        var reply = await new KeepLockRequest(_token).RunAsync(_store, Context, cancellationToken);
        if (reply.Status != CoordinationStatus.Ok)
        {
            throw reply.Status == CoordinationStatus.Lost
                ? Lost()
                : new StoreException(ErrorCode.Unavailable, $"The lock {_name} could not be confirmed: {reply.Read?.Status}.", isTransient: true);
        }
    }

    private StoreException Lost() => new(ErrorCode.LockLost, $"The operation was stopped, because it lost the lock {_name}. Start it again.");

    private async Task RequireFreeAsync(CancellationToken cancellationToken)
    {
        if (await MayBeHeldAsync(_store, _name, cancellationToken))
        {
            throw new StoreException(
                ErrorCode.Unavailable, $"The store is too full to grant the lock {_name}, and another operation may hold it. Add space.", isTransient: true);
        }
    }

    // A keep-alive without an answer does not stop the work. Only ConfirmAsync decides whether something may be deleted.
    private async Task KeepAsync(TimeProvider time, CancellationTokenSource working)
    {
        try
        {
            do
            {
                await Task.Delay(KeepInterval, time, working.Token);
            }
            while ((await new KeepLockRequest(_token).RunAsync(_store, Context, working.Token)).Status != CoordinationStatus.Lost);
            working.Cancel();
        }
        catch (OperationCanceledException) when (working.IsCancellationRequested)
        {
            // The work has ended.
        }
    }
}
