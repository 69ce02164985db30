using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using OrleansStore.Client;
using OrleansStore.Documents.Indexes;
using OrleansStore.Documents.Records;

namespace OrleansStore.Documents.Maintenance;

/// <summary>Changes a document and its index entries in one round of a transaction.</summary>
/// <remarks>The round reads the schema, so it commits only if it has maintained exactly the indexes that exist at that instant.</remarks>
internal sealed class DocumentWriter(StoredCollection collection, StoreTransaction round)
{
    private static readonly ConditionalWeakTable<StoreTransaction, RoundState> Rounds = [];

    private readonly RoundState _state = Rounds.GetValue(round, static _ => new RoundState());

    public StoreTransaction Transaction { get; } = round.In(collection.Store);

    public static Expiry ExpiryOf(StoreItem document) =>
        document.ExpiresAt is { } end ? Expiry.At(new WallTime(end.ToUnixTimeMilliseconds())) : Expiry.Permanent;

    public static Operation Put(IndexEntry entry, string id, Expiry expiry) =>
        Operation.Put(entry.Key, Encoding.UTF8.GetBytes(id), "text/plain; charset=utf-8", expiry);

    /// <summary>Reads a document, together with the schema that a write will need.</summary>
    public async ValueTask<StoreItem?> ReadAsync(string id, CancellationToken cancellationToken) =>
        (await ReadAllAsync([collection.Keys.Document(id), collection.Keys.Schema], cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Puts or deletes a document, and returns whether it existed. If a check fails, the round has no write of this call.</summary>
    /// <param name="id">The id.</param>
    /// <param name="json">The document; null to delete it.</param>
    /// <param name="expiry">The expiry of the document and its entries; null to keep it.</param>
    /// <param name="condition">A condition on the stored document.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public async ValueTask<bool> WriteAsync(
        string id, ReadOnlyMemory<byte>? json, Expiry? expiry, WriteCondition condition, CancellationToken cancellationToken)
    {
        var (keys, key) = (collection.Keys, collection.Keys.Document(id));
        JsonElement? document = json is not { } bytes ? null : DocumentJson.TryParse(bytes)
            ?? throw new ArgumentException($"The document '{id}' is not a JSON object of at most 64 levels. Nothing was written.", nameof(json));

        // All reads that the last known schema calls for start at once.
        var guess = collection.LastSchema;
        var (entries, problems) = document is null ? ([], []) : guess.EntriesOf(keys, id, document);
        await ReadAllAsync([key, keys.Schema, .. ExclusiveKeys(entries)], cancellationToken).ConfigureAwait(false);

        // Two writes of one round may overlap. Each must see the other's entries, or both could take the same unique value.
        await _state.Turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var schema = await collection.ReadSchemaAsync(Transaction, cancellationToken).ConfigureAwait(false);
            (entries, problems) = document is null || ReferenceEquals(schema, guess) ? (entries, problems) : schema.EntriesOf(keys, id, document);
            if (problems is [var problem, ..])
            {
                throw new ArgumentException($"{problem} Nothing was written.");
            }

            var old = await Transaction.GetAsync(key, cancellationToken).ConfigureAwait(false);
            if (!condition.IsMetBy(old))
            {
                var state = old is null ? "does not exist" : $"exists with revision {old.Revision}";
                throw new StoreException(
                    ErrorCode.PreconditionFailed, $"The document '{id}' of '{keys.Name}' {state}, so the condition failed. Nothing was written.");
            }

            var obsolete = old is null ? [] : schema.EntriesOf(keys, id, DocumentJson.TryParse(old.Value)).Entries;
            obsolete.RemoveAll(entry => entries.Exists(current => current.Key == entry.Key));
            var deletions = await CheckOwnersAsync(id, entries, obsolete, cancellationToken).ConfigureAwait(false);
            var kept = expiry ?? _state.Expiries.GetValueOrDefault((collection, id), old is null ? default : ExpiryOf(old));
            Buffer([
                json is { } value ? Operation.Put(key, value, "application/json", kept) : Operation.Delete(key),
                .. deletions.Select(Operation.Delete),
                .. entries.Select(entry => Put(entry, id, kept))]);
            _state.Expiries[(collection, id)] = kept;
            return old is not null;
        }
        finally
        {
            _state.Turn.Release();
        }
    }

    private static IEnumerable<StoreKey> ExclusiveKeys(IEnumerable<IndexEntry> entries) =>
        entries.Where(static entry => entry.IsExclusive).Select(static entry => entry.Key);

    private void Buffer(List<Operation> writes)
    {
        try
        {
            writes.ForEach(Transaction.Then);
        }
        catch (ArgumentException)
        {
            // The round is full, and has only some of the writes. It must not commit, even if the caller catches the exception.
            Transaction.When(Guard.NotExists(collection.Keys.Schema));
            throw;
        }
    }

    /// <summary>Checks that no other document has one of the new values, and returns the obsolete entries that belong to this document.</summary>
    private async ValueTask<List<StoreKey>> CheckOwnersAsync(
        string id, List<IndexEntry> entries, List<IndexEntry> obsolete, CancellationToken cancellationToken)
    {
        var stored = await ReadAllAsync(ExclusiveKeys(entries.Concat(obsolete)), cancellationToken).ConfigureAwait(false);
        var foreign = stored.Where(entry => entry is not null && entry.GetText() != id).Select(static entry => entry!.Key).ToHashSet();
        foreach (var entry in entries.Where(entry => foreign.Contains(entry.Key)))
        {
            if (await collection.FindOwnerAsync(Transaction, entry.Index, entry.Key, cancellationToken).ConfigureAwait(false) is { } owner)
            {
                throw new UniqueIndexException(collection.Keys.Name, entry.Index.Name, id, owner);
            }
        }

        return [.. obsolete.Select(static entry => entry.Key).Except(foreign)];
    }

    private Task<StoreItem?[]> ReadAllAsync(IEnumerable<StoreKey> keys, CancellationToken cancellationToken) =>
        Task.WhenAll(keys.Select(key => Transaction.GetAsync(key, cancellationToken).AsTask()));

    private sealed class RoundState
    {
        public SemaphoreSlim Turn { get; } = new(1);

        /// <summary>The expiries that the round has written. A read of its own write does not show a time to live.</summary>
        public Dictionary<(StoredCollection Collection, string Id), Expiry> Expiries { get; } = [];
    }
}
