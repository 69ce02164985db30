using OrleansStore.Client;
using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis;

/// <summary>Runs the lock, lease and account-transfer workloads during the faults, and checks their final state.</summary>
internal sealed class HolderGroup : IAsyncDisposable
{
    private const int LockNames = 4;
    private const int UsersPerEndpoint = 2;

    // Short timeout: an older cluster may not support locks.
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly bool _mayLackLocks;
    private readonly NemesisOptions _options;
    private readonly NemesisClock _clock;
    private readonly string _leased;
    private readonly List<StoreKey> _names;
    private readonly List<HttpStore> _connections;
    private readonly List<HttpStore> _stores;
    private readonly List<LockUser> _users;
    private readonly List<LeaseOwner> _owners;
    private readonly List<AccountMover> _movers;
    private readonly List<CancellingWaiter> _waiters;
    private readonly List<DeadLeaseObserver> _observers;
    private readonly CancellationTokenSource _stop = new();
    private readonly FinalQueries _queries = new();
    private string? _leftOut;
    private Task _running = Task.CompletedTask;

    /// <param name="target">The cluster. An external cluster may run a release without locks.</param>
    /// <param name="options">The options of the run.</param>
    /// <param name="clock">The time of the run.</param>
    public HolderGroup(IFaultTarget target, NemesisOptions options, NemesisClock clock)
    {
        (_mayLackLocks, _options, _clock, _leased) = (target.KeepsItsData, options, clock, $"{options.KeyPrefix}leased/");
        var endpoints = target.Endpoints.Distinct().ToList();
        _names = [.. Enumerable.Range(0, LockNames).Select(number => StoreKey.FromText($"{options.KeyPrefix}locked/{{{number}}}"))];
        _connections = [.. endpoints.Select((_, first) => FailoverStore.Create(endpoints, first, options.CallTimeout, clock, options.Security))];
        _stores = _connections.ConvertAll(store => store.InKeyspace(options.Keyspace));

        // Use a separate random source, so that a seed produces the same clients and faults with or without these workloads.
        var random = new SplitMix64(~options.Seed);
        var places = Enumerable.Range(0, _stores.Count * UsersPerEndpoint).ToList();
        _users = [.. places.Select(number => new LockUser(_stores[number % _stores.Count], _names, random.Fork(), clock))];
        _owners = [.. places.Select(number => new LeaseOwner(_stores[number % _stores.Count], $"{_leased}{number}/", random.Fork(), clock))];
        _movers = [.. _stores.Select(store => new AccountMover(store, $"{options.KeyPrefix}accounts/", random.Fork(), clock))];
        _waiters = [.. _stores.Select((store, number) => new CancellingWaiter(store, $"{options.KeyPrefix}cancelled/{number}/", random.Fork(), clock))];
        _observers = [.. places.Select(number => new DeadLeaseObserver(_stores[number % _stores.Count], clock))];
    }

    /// <summary>Starts the workloads, unless the cluster does not support locks or leases.</summary>
    public async Task BeginAsync()
    {
        if (_mayLackLocks)
        {
            try
            {
                await _stores[0].FindLockAsync(_names[0]).ConfigureAwait(false);
                await ((ILeaseSource)_stores[0]).MakeLeaseAsync(HolderTerms.TimeToLive, ProbeTimeout, CancellationToken.None).ConfigureAwait(false);
            }
            catch (StoreException refusal)
            {
                _leftOut = refusal.Message;
                return;
            }
        }

        _running = Task.WhenAll(
        [
            .. _users.Select(user => user.RunAsync(_stop.Token)),
            .. _owners.Select(owner => owner.RunAsync(_stop.Token)),
            .. _movers.Select(mover => mover.RunAsync(_stop.Token)),
            .. _waiters.Select(waiter => waiter.RunAsync(_stop.Token)),
            .. _observers.Select(observer => observer.RunAsync(_stop.Token)),
        ]);
    }

    /// <summary>Stops the clients as if they had died, then waits until every lock can be acquired and every leased record is gone.</summary>
    /// <returns>One sentence for each check that went unanswered. These indicate that the store has not recovered, not that a lock or lease is wrong.</returns>
    public async Task<IReadOnlyList<string>> EndAsync()
    {
        await StopAsync().ConfigureAwait(false);
        if (_leftOut is not null)
        {
            return [];
        }

        await _queries.QueryAsync("the accounts add up", _movers, async mover =>
        {
            await mover.CheckAsync(CancellationToken.None).ConfigureAwait(false);
            return null;
        }).ConfigureAwait(false);
        var timeout = HolderTerms.TimeToLive + _options.RecoveryBound;
        await _queries.QueryAsync("locks can be acquired", _names, name => TakeAsync(name, timeout)).ConfigureAwait(false);
        var deadline = _clock.Now + timeout;
        await _queries.QueryAsync("leased records are gone", [_leased], async prefix =>
            await AwaitAsync(NoneIsLeftAsync, deadline).ConfigureAwait(false)
                ? null
                : $"records under {prefix} outlive their leases, whose owners are dead.").ConfigureAwait(false);
        await _queries.QueryAsync("leases have ended", _owners.SelectMany(owner => owner.Leases), async lease =>
            await AwaitAsync(async () => await _stores[0].FindLeaseAsync(lease).ConfigureAwait(false) is null, deadline).ConfigureAwait(false)
                ? null
                : $"the lease {lease} does not expire, although its owner is dead.").ConfigureAwait(false);
        return _queries.Unanswered;
    }

    /// <summary>Removes the records that the locks protected, and the accounts.</summary>
    /// <returns>How many may be left.</returns>
    public async Task<int> RemoveAsync()
    {
        var left = 0;
        foreach (var key in _leftOut is null ? _names.Select(LockUser.ProtectedBy).Concat(_movers[0].Accounts) : [])
        {
            try
            {
                left += await _stores[0].DeleteAsync(key).ConfigureAwait(false) is WriteOutcome.Applied ? 0 : 1;
            }
            catch (StoreException)
            {
                // The delete failed, so count the key as remaining.
                left++;
            }
        }

        return left;
    }

    /// <summary>Checks the responses that all clients received.</summary>
    public HolderVerdict Check()
    {
        if (_leftOut is not null)
        {
            return HolderVerdict.None with { LeftOut = _leftOut };
        }

        var tenures = _users.SelectMany(user => user.Tenures).ToLookup(tenure => tenure.Name, tenure => tenure.Tenure);
        var violations = _queries.Violations.Concat(_users.SelectMany(user => user.Violations)).Concat(_owners.SelectMany(owner => owner.Violations))
            .Concat(_movers.SelectMany(mover => mover.Violations))
            .Concat(_waiters.SelectMany(waiter => waiter.Violations)).Concat(_observers.SelectMany(observer => observer.Violations))
            .Concat(tenures.SelectMany(ofLock => LockCheck.Check(ofLock.Key.GetText(), [.. ofLock])));
        return new HolderVerdict(
            tenures.Sum(ofLock => ofLock.Count()), _owners.Sum(owner => owner.Leases.Count), [.. violations.Take(HistoryVerdict.MaxSentences)])
        {
            Transfers = _movers.Sum(mover => mover.Transfers),
            Sums = _movers.Sum(mover => mover.Sums),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _connections.ForEach(store => store.Dispose());
        _stop.Dispose();
    }

    private async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    private async Task<string?> TakeAsync(StoreKey name, TimeSpan timeout)
    {
        var store = _stores[_names.IndexOf(name) % _stores.Count];
        await using var taken = await store.TryAcquireLockAsync(
            name, new LockOptions { TimeToLive = HolderTerms.TimeToLive, Wait = timeout }).ConfigureAwait(false);
        return taken is null ? $"the lock {name.GetText()} does not expire, although its holder is dead." : null;
    }

    private async Task<bool> NoneIsLeftAsync()
    {
        await foreach (var item in _stores[0].ScanAsync(ScanOptions.OfPrefix(_leased)).ConfigureAwait(false))
        {
            return item is null;
        }

        return true;
    }

    private async Task<bool> AwaitAsync(Func<Task<bool>> condition, TimeSpan deadline)
    {
        while (!await condition().ConfigureAwait(false))
        {
            if (_clock.Now >= deadline)
            {
                return false;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), _clock.Provider).ConfigureAwait(false);
        }

        return true;
    }
}
