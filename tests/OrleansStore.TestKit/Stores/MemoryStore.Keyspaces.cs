using System.Collections.Immutable;
using OrleansStore.Service;
using OrleansStore.Service.Status;

namespace OrleansStore.TestKit.Stores;

/// <content>Keyspaces: each is a store of its own.</content>
internal partial class MemoryStore
{
    private readonly SortedDictionary<string, (KeyspaceStatus Status, MemoryStore Store)> _keyspaces = [];

    /// <summary>What was asked for.</summary>
    public List<KeyspaceWish> Wishes { get; } = [];

    public override ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        new(name == "default" ? this : Require(name).Store);

    public ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken)
    {
        Wishes.Add(wish);
        if (_keyspaces.TryGetValue(wish.Name, out var found))
        {
            return wish.Buckets is { } buckets && buckets != found.Status.Buckets
                ? throw new StoreException(ErrorCode.KeyspaceDiffers, "It has another number of buckets.")
                : new(found.Status with { IsNew = false });
        }

        var status = new KeyspaceStatus(
            new KeyspaceId((uint)Wishes.Count), wish.Name, wish.Buckets ?? 64, wish.Primary, IsDeleting: false, new Epoch(7)) { IsNew = true };
        _keyspaces.Add(wish.Name, (status, new MemoryStore(status.Buckets)));
        return new(status);
    }

    private ImmutableArray<KeyspaceStatus> ListKeyspaces() =>
        [new KeyspaceStatus(default, "default", _buckets.Length, null, IsDeleting: false, new Epoch(1)),
            .. _keyspaces.Values.Select(static each => each.Status)];

    private bool DeleteKeyspace(string name)
    {
        _ = Require(name);
        return _keyspaces.Remove(name);
    }

    private (KeyspaceStatus Status, MemoryStore Store) Require(string name) =>
        _keyspaces.TryGetValue(name, out var found) ? found : throw new StoreException(ErrorCode.KeyspaceNotFound, $"The store has no keyspace '{name}'.");
}
