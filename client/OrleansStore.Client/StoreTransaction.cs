using System.Collections.Immutable;
using System.Text;
using OrleansStore.Client.Interceptors;
using OrleansStore.Client.Pipeline;
using OrleansStore.Client.Transactions;

namespace OrleansStore.Client;

/// <summary>One round of <c>TransactAsync</c>: its writes are committed together if nothing that it has read has changed.</summary>
/// <remarks>
/// <para>Reads go to the store immediately, and writes are buffered until the round ends. Reads see the round's own writes, with <see cref="Revision.None"/>.
/// If another caller changes a record that the round has read, later reads may be inconsistent and the round is repeated. A round must therefore be safe to
/// repeat.</para>
/// <para>A round writes at most <see cref="StoreLimits.MaxOperations"/> keys and reads at most <see cref="StoreLimits.MaxGuards"/>; a list counts as two reads.
/// Safe for concurrent use, so reads can overlap. After the round, reads, writes and guards throw <see cref="InvalidOperationException"/>.</para>
/// </remarks>
public sealed class StoreTransaction
{
    private readonly TransactRound _round;
    private readonly StoreNamespace? _namespace;

    // The round has one name for each key: with the prefix of its namespace, and with null for the keyspace of the transaction's own view.
    private readonly string? _keyspace;

    internal StoreTransaction(TransactRound round, IStore view, StoreNamespace? space, string? keyspace) =>
        (_round, Store, _namespace, _keyspace) = (round, view, space, round.NameOf(keyspace));

    internal IStore Store { get; }

    private TransactRound FileRound =>
        _keyspace is null ? _round : throw new InvalidOperationException("A transaction can use only the files of its own keyspace.");

    /// <summary>The same round with the keys of a keyspace. It keeps the namespace, as <see cref="IStore.InKeyspace"/> does.</summary>
    /// <param name="keyspace">
    /// The keyspace name. If the transaction runs on an application's own <see cref="IStore"/>, whose keyspace is unknown, it must not be that keyspace.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="keyspace"/> is empty.</exception>
    public StoreTransaction In(string keyspace)
    {
        ArgumentException.ThrowIfNullOrEmpty(keyspace);
        return new StoreTransaction(_round, Store, _namespace, keyspace);
    }

    /// <summary>The same round with the keys of another view: in exactly its keyspace and its namespace, or outside all namespaces if it has none.</summary>
    /// <remarks>If locks protect the view, the round commits only while they are held. The session is always that of the transaction's own view.</remarks>
    /// <param name="view">The client on which the transaction runs, or any view of it.</param>
    /// <exception cref="ArgumentException"><paramref name="view"/> belongs to another client, which may lead to another store.</exception>
    public StoreTransaction In(IStore view)
    {
        var place = StorePlace.Of(Arguments.NotNull(view));
        if (!ReferenceEquals(place.Client, _round.Place.Client))
        {
            throw new ArgumentException("The view belongs to another client than the transaction. Derive both from the same store object.", nameof(view));
        }

        _round.RequireLocks(place.Locks);
        return new StoreTransaction(_round, view, place.Namespace, place.Keyspace);
    }

    /// <summary>Reads a record. Each key is fetched from the store at most once per round.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a valid key, or the round reads too many keys.</exception>
    /// <exception cref="StoreException">The read was not served in time, or was refused.</exception>
    public async ValueTask<StoreItem?> GetAsync(StoreKey key, CancellationToken cancellationToken = default) =>
        await _round.GetAsync(Qualify(key), cancellationToken).ConfigureAwait(false) is { } item ? Strip(item) : null;

    /// <summary>Reads all records with a key prefix, in key order. The round is repeated if another caller adds, changes or removes such a record.</summary>
    /// <param name="prefix">The key prefix. It must contain a whole <c>{partition key}</c>, unless the keyspace has one bucket.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException"><paramref name="prefix"/> is empty, or the round reads too much.</exception>
    /// <exception cref="StoreException">
    /// The read timed out or was refused. The code is <see cref="ErrorCode.CrossBucket"/> if the keys may be in several buckets, and
    /// <see cref="ErrorCode.RangeTooLarge"/> above <see cref="StoreLimits.MaxReadRecords"/> records or <see cref="StoreLimits.MaxReadBytes"/> bytes.
    /// </exception>
    public async ValueTask<ImmutableArray<StoreItem>> ListAsync(StoreKey prefix, CancellationToken cancellationToken = default) =>
        ImmutableArray.CreateRange(await _round.ListAsync(Qualify(prefix), cancellationToken).ConfigureAwait(false), Strip);

    /// <summary>Creates or replaces a record when the round has ended. The last change of a key counts.</summary>
    /// <remarks>Like every put, this drops the time to live, lease and flags of an existing record. <see cref="UpdateAsync"/> keeps them.</remarks>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; not copied.</param>
    /// <param name="contentType">Printable ASCII; null for none.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range, or the round writes too many keys.</exception>
    public void Put(StoreKey key, ReadOnlyMemory<byte> value, string? contentType = null, TimeSpan? timeToLive = null) =>
        _round.Write(Qualify(Operation.Put(key, value, contentType, timeToLive is { } time ? Expiry.After(time) : Expiry.Never)));

    /// <summary>Puts the UTF-8 bytes of a text when the round has ended.</summary>
    /// <inheritdoc cref="Put(StoreKey, ReadOnlyMemory{byte}, string?, TimeSpan?)"/>
    public void Put(StoreKey key, string value, string? contentType = "text/plain; charset=utf-8") => Put(key, Encoding.UTF8.GetBytes(value), contentType);

    /// <summary>Changes the value of a record when the round has ended. The record keeps its instant of expiry, its lease and its flags.</summary>
    /// <remarks>A missing record is created. The key counts as read; the store is not asked again if the round has already read it.</remarks>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; not copied.</param>
    /// <param name="contentType">Printable ASCII, or null to keep the content type of the record.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range, or the round reads or writes too many keys.</exception>
    /// <exception cref="StoreException">The read was not served in time, or was refused.</exception>
    public ValueTask UpdateAsync(StoreKey key, ReadOnlyMemory<byte> value, string? contentType = null, CancellationToken cancellationToken = default) =>
        Track(_round.UpdateAsync(Qualify(key), value, contentType, cancellationToken));

    /// <summary>Adds a put or a delete to the round. Use it for a put with a lease, flags or an instant of expiry.</summary>
    /// <param name="operation">The put or delete.</param>
    /// <exception cref="ArgumentException">The operation is of another kind, or the round writes too many keys.</exception>
    public void Then(Operation operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        _round.Write(operation.Kind is OperationKind.Put or OperationKind.Delete
            ? Qualify(operation)
            : throw new ArgumentException(
                $"TransactAsync accepts puts and deletes, not {operation.Kind}. Call Increment, or read the record and compute its value.", nameof(operation)));
    }

    /// <summary>Adds to a number when the round has ended. A missing record counts as 0. It does not conflict unless the round reads the key.</summary>
    /// <remarks>
    /// A result outside the bounds fails the transaction with <see cref="ErrorCode.PreconditionFailed"/>. A later put or delete of the key replaces the
    /// increment and its bounds.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="by">The amount, which may be negative.</param>
    /// <param name="min">The lowest allowed result.</param>
    /// <param name="max">The highest allowed result.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range, or the round writes too many keys.</exception>
    /// <exception cref="StoreException">The round has written a value that is not a number, or that would leave the bounds.</exception>
    /// <exception cref="OverflowException">The sum of the round's increments of this key exceeds 64 bits.</exception>
    public void Increment(StoreKey key, long by = 1, long min = long.MinValue, long max = long.MaxValue) =>
        _round.Increment(Qualify(Operation.Increment(key, by, min, max)));

    /// <summary>Removes a record when the round has ended. A missing record is not a failure.</summary>
    /// <param name="key">The key.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a valid key, or the round writes too many keys.</exception>
    public void Delete(StoreKey key) => _round.Write(Qualify(Operation.Delete(key)));

    /// <summary>Adds a condition that must hold when the round commits. If it does not hold, the round is repeated.</summary>
    /// <remarks>If the same condition fails again and the reads are unchanged, the transaction fails with <see cref="ErrorCode.PreconditionFailed"/>.</remarks>
    /// <param name="guard">The condition. It counts as a read.</param>
    /// <exception cref="ArgumentException">The round reads too much.</exception>
    public void When(Guard guard)
    {
        ArgumentNullException.ThrowIfNull(guard);
        _round.AddGuard(Qualify(guard));
    }

    /// <summary>Describes a file, or returns null if there is none. The round is repeated if another caller changes the file.</summary>
    /// <remarks>The result does not reflect the file changes of this round.</remarks>
    /// <param name="path">The path.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The path is invalid, or the round reads too much.</exception>
    /// <exception cref="StoreException">The read was not served in time, or was refused.</exception>
    public async ValueTask<StoreFileInfo?> GetFileInfoAsync(string path, CancellationToken cancellationToken = default) =>
        await FileRound.GetFileAsync(FileSteps.KeyOf(QualifyPath(path)), cancellationToken).ConfigureAwait(false) is { } file
            ? file with { Path = path }
            : null;

    /// <summary>Commits an upload when the round has ended, with its time to live and lease. Its condition is added as by <see cref="When"/>.</summary>
    /// <param name="upload">An upload from the same view of the store. Write it before the transaction, because rounds may be repeated.</param>
    /// <exception cref="ArgumentException">The round already changes the file, or writes too many keys.</exception>
    /// <exception cref="InvalidOperationException"><see cref="StoreUpload.WriteAsync"/> has not completed.</exception>
    public void Commit(StoreUpload upload)
    {
        FileRound.WriteFile(FileSteps.Commit(Arguments.NotNull(upload), Store), QualifyPath(upload.Path));
        if (FileSteps.GuardOf(upload.Path, upload.Options.Condition) is { } guard)
        {
            When(guard);
        }
    }

    /// <summary>Moves a file, which must exist, when the round has ended.</summary>
    /// <exception cref="ArgumentException">A path is invalid, or the round already changes one of the files or writes too many keys.</exception>
    public void MoveFile(string source, string target) =>
        FileRound.WriteFile(Qualify(FileSteps.Move(source, target)), QualifyPath(target), QualifyPath(source));

    /// <summary>Deletes a file when the round has ended. A missing file is not a failure.</summary>
    /// <exception cref="ArgumentException">The path is invalid, or the round already changes the file or writes too many keys.</exception>
    public void DeleteFile(string path) => FileRound.WriteFile(Qualify(FileSteps.Delete(path)), QualifyPath(path));

    /// <summary>Makes the round fail if its function returns before a write has succeeded, unless it has awaited that write.</summary>
    internal ValueTask Track(ValueTask write) =>
        write.IsCompletedSuccessfully ? write : new(_round.Track(write.AsTask()).WatchAsync());

    /// <inheritdoc cref="Track(ValueTask)"/>
    internal ValueTask<T> Track<T>(ValueTask<T> write) =>
        write.IsCompletedSuccessfully ? write : new(_round.Track(write.AsTask()).WatchAsync<T>());

    /// <inheritdoc cref="TransactRound.DependOn"/>
    internal void DependOn(Guard guard) => _round.DependOn(Qualify(guard));

    /// <summary>Returns the state that an object has in this round, and creates it at the first call.</summary>
    internal T GetPart<T>(object owner, Func<T> create)
        where T : class, IRoundPart => (T)_round.GetPart(owner, create);

    /// <summary>Returns the buffered writes of the keys with a prefix.</summary>
    internal List<(StoreKey Key, Operation Operation)> WritesUnder(StoreKey prefix) =>
        _round.WritesUnder(Qualify(prefix)).ConvertAll(write => (_namespace?.Strip(write.Key) ?? write.Key, write));

    /// <summary>Returns a key with the prefix of the namespace.</summary>
    internal StoreKey WholeKey(StoreKey key) => Qualify(key).Key;

    private Guard Qualify(Guard guard) => (_namespace?.Qualify(guard) ?? guard).In(_round.NameOf(guard.Keyspace ?? _keyspace));

    private RoundKey Qualify(StoreKey key) => new(_keyspace, _namespace?.Qualify(key) ?? key);

    private Operation Qualify(Operation operation) => (_namespace?.Qualify(operation) ?? operation).In(_round.NameOf(operation.Keyspace ?? _keyspace));

    private string QualifyPath(string path) => _namespace?.PathPrefix + FileScope.CheckPath(path);

    private StoreItem Strip(StoreItem item) => _namespace is null ? item : item with { Key = _namespace.Strip(item.Key) };
}
