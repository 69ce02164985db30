using System.Collections.Immutable;
using System.Text;
using OrleansStore.Client.Transactions;

namespace OrleansStore.Client;

/// <summary>
/// Builds a <see cref="Transaction"/>. Not safe for concurrent use. It keeps its contents after building or committing, and can be used again.
/// </summary>
/// <remarks>
/// A transaction is fastest if its keys share a bucket through a common <see cref="PartitionKey"/>. Values are not copied.
/// </remarks>
public sealed class TransactionBuilder
{
    private readonly IStore? _store;
    private readonly ImmutableArray<Guard>.Builder _guards = ImmutableArray.CreateBuilder<Guard>();
    private readonly ImmutableArray<Operation>.Builder _operations = ImmutableArray.CreateBuilder<Operation>();
    private ImmutableArray<Operation>.Builder? _otherwise;

    /// <summary>Creates a builder without a store. Pass the built transaction to <see cref="IStore.CommitAsync"/>.</summary>
    public TransactionBuilder()
    {
    }

    internal TransactionBuilder(IStore store) => _store = store;

    internal IStore? Store => _store;

    /// <summary>Adds a guard. They are tried in their order, and see the state before the operations.</summary>
    public TransactionBuilder When(Guard guard)
    {
        ArgumentNullException.ThrowIfNull(guard);
        _guards.Add(guard);
        return this;
    }

    /// <summary>Requires that a key is unchanged since it was read: it has the same revision, or is still absent.</summary>
    /// <param name="key">The key.</param>
    /// <param name="item">The record that was read; null if there was none.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a valid key.</exception>
    public TransactionBuilder WhenUnchanged(StoreKey key, StoreItem? item) =>
        When(item is null ? Guard.NotExists(key) : Guard.RevisionIn(key, item.Revision));

    /// <summary>Adds an operation.</summary>
    public TransactionBuilder Then(Operation operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        _operations.Add(operation);
        return this;
    }

    /// <summary>
    /// Adds operations that are applied if a guard fails. If this method is never called, a failed guard fails the transaction. If it is called without
    /// operations, the transaction then succeeds and changes nothing.
    /// </summary>
    public TransactionBuilder Else(params ReadOnlySpan<Operation> operations)
    {
        _otherwise ??= ImmutableArray.CreateBuilder<Operation>();
        _otherwise.AddRange(operations);
        return this;
    }

    /// <summary>Adds a read of the record as it is before the transaction. The result is in <see cref="WriteOutcome.Applied.Results"/>.</summary>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a valid key.</exception>
    public TransactionBuilder Get(StoreKey key) => Then(Operation.Get(key));

    /// <summary>Adds an increment.</summary>
    /// <inheritdoc cref="Operation.Increment(StoreKey, long, long, long)"/>
    public TransactionBuilder Increment(StoreKey key, long by = 1, long min = long.MinValue, long max = long.MaxValue) =>
        Then(Operation.Increment(key, by, min, max));

    /// <summary>Adds a put.</summary>
    /// <param name="key">The key; no other operation may have it.</param>
    /// <param name="value">The value.</param>
    /// <param name="contentType">Printable ASCII of at most <see cref="StoreLimits.MaxContentTypeBytes"/> characters; null for none.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public TransactionBuilder Put(StoreKey key, ReadOnlyMemory<byte> value, string? contentType = null) => Then(Operation.Put(key, value, contentType));

    /// <summary>Adds a put with a time to live.</summary>
    /// <param name="key">The key; no other operation may have it.</param>
    /// <param name="value">The value.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>.</param>
    /// <param name="contentType">Printable ASCII of at most <see cref="StoreLimits.MaxContentTypeBytes"/> characters; null for none.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public TransactionBuilder Put(StoreKey key, ReadOnlyMemory<byte> value, TimeSpan timeToLive, string? contentType = null) =>
        Then(Operation.Put(key, value, contentType, Expiry.After(timeToLive)));

    /// <summary>Adds a put of the UTF-8 bytes of a text.</summary>
    /// <inheritdoc cref="Put(StoreKey, ReadOnlyMemory{byte}, string?)"/>
    public TransactionBuilder Put(StoreKey key, string value, string? contentType = "text/plain; charset=utf-8") =>
        Put(key, Encoding.UTF8.GetBytes(value), contentType);

    /// <summary>Adds a delete. A missing record is not a failure.</summary>
    /// <param name="key">The key; no other operation may have it.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not a valid key.</exception>
    public TransactionBuilder Delete(StoreKey key) => Then(Operation.Delete(key));

    /// <summary>Adds a condition on a file.</summary>
    /// <exception cref="ArgumentException">The path is invalid, or the condition compares a value.</exception>
    public TransactionBuilder WhenFile(string path, WriteCondition condition) => FileSteps.GuardOf(path, condition) is { } guard ? When(guard) : this;

    /// <summary>Adds the commit of an upload, with its condition, time to live and lease. The transaction cannot have a second branch.</summary>
    /// <param name="upload">An upload from the same view of the store as the transaction. It stays open if the transaction fails.</param>
    /// <exception cref="InvalidOperationException"><see cref="StoreUpload.WriteAsync"/> has not completed.</exception>
    public TransactionBuilder Commit(StoreUpload upload) =>
        Then(FileSteps.Commit(Arguments.NotNull(upload), _store)).WhenFile(upload.Path, upload.Options.Condition);

    /// <summary>Adds the move of a file, which must exist. The transaction cannot have a second branch.</summary>
    /// <exception cref="ArgumentException">A path is invalid.</exception>
    public TransactionBuilder MoveFile(string source, string target) => Then(FileSteps.Move(source, target));

    /// <summary>Adds the deletion of a file. A missing file is not a failure.</summary>
    /// <exception cref="ArgumentException">The path is invalid.</exception>
    public TransactionBuilder DeleteFile(string path) => Then(FileSteps.Delete(path));

    /// <summary>Returns the transaction.</summary>
    /// <exception cref="ArgumentException">There are no guards and no operations, there are too many, or a key is changed twice.</exception>
    public Transaction Build() => new(_guards.ToImmutable(), _operations.ToImmutable(), _otherwise?.ToImmutable() ?? default, StoreLimits.MaxValueBytes);

    /// <summary>Commits the transaction to the store that this builder came from.</summary>
    /// <inheritdoc cref="IStore.CommitAsync"/>
    /// <exception cref="InvalidOperationException">The builder came from no store.</exception>
    public ValueTask<WriteOutcome> CommitAsync(WriteOptions? options = null, CancellationToken cancellationToken = default) =>
        (_store ?? throw new InvalidOperationException("This builder has no store. Create it with store.Transact(), or pass Build() to store.CommitAsync."))
        .CommitAsync(Build(), options, cancellationToken);
}
