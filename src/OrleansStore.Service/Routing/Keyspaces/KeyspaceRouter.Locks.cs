using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Finds the keyspaces of the locks that protect a write.</content>
internal sealed partial class KeyspaceRouter
{
    /// <summary>This keyspace, as the checks of access control see it.</summary>
    public CheckedKeyspace CheckedKeyspace =>
        new(_map.Keyspace, KeyspaceName, IsServedInGrace: _keyspace?.Layout is { VoterCount: 1, Synchronous: [var voter] } && voter == _client.Local);

    private string KeyspaceName => _keyspace?.Name ?? Keyspace.DefaultName;

    /// <summary>Returns the keyspace in which a write that the token protects will look for the lock.</summary>
    public async ValueTask<KeyspaceRouter> LocateLockAsync(LockToken token, CancellationToken cancellationToken) =>
        (await LocateAsync(Guard.HoldsLock(token), cancellationToken)).Keyspace is { } name ? Open(name) ?? this : this;

    /// <summary>Returns the transaction with the keyspace named in each guard whose lock was taken in another keyspace.</summary>
    private async ValueTask<Transaction> LocateLocksAsync(Transaction transaction, CancellationToken cancellationToken)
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
            await _default.CatchUpWithTopologyAsync(cancellationToken);
        }

        return guard.In(FindKeyspaceOfLock(nonce));
    }

    private bool MayBeInOtherKeyspace(Guard guard) => guard is { Kind: GuardKind.HoldsLock, Keyspace: null }
        && LockToken.OfKey(guard.Key).Nonce is var nonce && LockNonce.MayNameKeyspace(nonce) && !LockNonce.Names(nonce, KeyspaceName);

    private string? FindKeyspaceOfLock(ulong nonce) =>
        _default._keyspaces.Keys.Prepend(Keyspace.DefaultName).FirstOrDefault(name => LockNonce.Names(nonce, name));
}
