using System.Collections.Immutable;

namespace OrleansStore.Service.Routing.Routes;

/// <summary>Finds the keyspaces of the locks that protect the writes to one keyspace. Safe for concurrent use.</summary>
internal sealed class LockLocator(KeyspaceRoutes routes, IKeyspaceLookup keyspaces)
{
    /// <summary>Returns the name of the keyspace in which a write will look for the lock; null for the keyspace of the write.</summary>
    public async ValueTask<string?> FindKeyspaceAsync(LockToken token, CancellationToken cancellationToken) =>
        (await LocateAsync(Guard.HoldsLock(token), cancellationToken)).Keyspace;

    /// <summary>Returns the transaction with the keyspace named in each guard whose lock was taken in another keyspace.</summary>
    public async ValueTask<Transaction> LocateLocksAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        if (!transaction.Guards.Any(MayBeInOtherKeyspace))
        {
            return transaction;
        }

        var guards = ImmutableArray.CreateBuilder<Guard>(transaction.Guards.Length);
        foreach (var guard in transaction.Guards)
        {
            guards.Add(await LocateAsync(guard, cancellationToken));
        }

        var otherwise = transaction.HasOtherwise ? transaction.Otherwise : default;
        return new Transaction(guards.MoveToImmutable(), transaction.Operations, otherwise, StoreLimits.MaxValueBytes);
    }

    /// <summary>Leaves a guard unchanged if no keyspace matches: its token is from an earlier release, or the lock was deleted with its keyspace.</summary>
    private async ValueTask<Guard> LocateAsync(Guard guard, CancellationToken cancellationToken)
    {
        if (!MayBeInOtherKeyspace(guard))
        {
            return guard;
        }

        var nonce = LockToken.OfKey(guard.Key).Nonce;
        if (FindKeyspaceOfLock(nonce) is null)
        {
            // The keyspace may be so new that this datacenter does not know it yet.
            await keyspaces.CatchUpWithTopologyAsync(cancellationToken);
        }

        return guard.In(FindKeyspaceOfLock(nonce));
    }

    private bool MayBeInOtherKeyspace(Guard guard) => guard is { Kind: GuardKind.HoldsLock, Keyspace: null }
        && LockToken.OfKey(guard.Key).Nonce is var nonce && LockNonce.MayNameKeyspace(nonce) && !LockNonce.Names(nonce, routes.Name);

    private string? FindKeyspaceOfLock(ulong nonce) => keyspaces.Names.FirstOrDefault(name => LockNonce.Names(nonce, name));
}
