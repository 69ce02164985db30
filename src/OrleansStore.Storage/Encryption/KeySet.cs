using System.Collections.Immutable;

namespace OrleansStore.Storage.Encryption;

/// <summary>One version of the keyring's content.</summary>
/// <param name="Master">The master key that encrypts it.</param>
/// <param name="Keys">The data keys, oldest first. There is at least one.</param>
/// <param name="AllowsPlaintext">Whether data from before encryption was turned on may remain.</param>
internal sealed record KeySet(SecretKey Master, ImmutableArray<DataKey> Keys, bool AllowsPlaintext)
{
    public const int MaxKeys = 64;

    /// <summary>The key for new data.</summary>
    public DataKey Current => Keys[^1];

    /// <summary>The id of the oldest key that stored data may have.</summary>
    public uint OldestId => AllowsPlaintext ? DataKey.PlaintextId : Keys[0].Id;

    public static KeySet Create(SecretKey master, DateTimeOffset now) => new(master, [new DataKey(1, now, SecretKey.Generate())], AllowsPlaintext: true);

    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: the set is full.</exception>
    public KeySet WithNewKey(DateTimeOffset now) => Keys.Length < MaxKeys
        ? this with { Keys = Keys.Add(new DataKey(checked(Current.Id + 1), now, SecretKey.Generate())) }
        : throw new StoreException(
            ErrorCode.Throttled,
            $"The keyring has {MaxKeys} data keys, which is the limit. Rotate again when the data of the older keys has been rewritten.",
            isTransient: true);

    /// <summary>Removes older keys. <see cref="DataKey.PlaintextId"/> removes the permission for plaintext.</summary>
    public KeySet Without(IReadOnlyCollection<uint> ids) =>
        new(Master, Keys.RemoveAll(key => ids.Contains(key.Id)), AllowsPlaintext && !ids.Contains(DataKey.PlaintextId));
}
