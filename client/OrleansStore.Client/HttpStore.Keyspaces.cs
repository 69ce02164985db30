using System.Collections.Immutable;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Identity;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Client;

/// <content>Keyspaces.</content>
public sealed partial class HttpStore
{
    private readonly KeyspaceViews<HttpStore> _keyspaces = new();

    private HttpStore(HttpStore whole, string keyspace)
    {
        (_options, _isPart, _keyspaces) = (whole._options, true, whole._keyspaces);
        _environment = whole._environment with { Keyspace = keyspace == StoreKeyspace.DefaultName ? null : keyspace };
        _tickets = new WriteTickets(_environment.Time, _environment.Random);
        _leaseKeeper = new LeaseKeeper(this);
    }

    // Store-wide requests are sent without a keyspace.
    private CallEnvironment Whole => _environment.Keyspace is null ? _environment : _environment with { Keyspace = null };

    /// <summary>Returns a view of the store with the keys, locks and leases of a keyspace. The view shares this object's connections and lifetime.</summary>
    /// <param name="name">
    /// The keyspace name: 1 to 63 letters, digits, <c>-</c> and <c>_</c>, starting with a letter or digit. Until the keyspace exists, calls fail with
    /// <see cref="ErrorCode.KeyspaceNotFound"/>.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not a valid keyspace name.</exception>
    public HttpStore InKeyspace(string name) => _keyspaces.GetOrCreate(CheckName(name), keyspace => new HttpStore(this, keyspace));

    /// <inheritdoc/>
    IStore IStore.InKeyspace(string name) => InKeyspace(name);

    /// <summary>Lists all keyspaces, <c>default</c> first.</summary>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The call timed out.</exception>
    public ValueTask<ImmutableArray<StoreKeyspace>> ListKeyspacesAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunKeyspaceCallAsync(KeyspaceCall.List(_options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>Creates or updates a keyspace. The call is idempotent, so a program can make it at every start.</summary>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The settings of the keyspace and the timeout; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The change may still take effect.</param>
    /// <returns>The keyspace, which is now reachable through every datacenter.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not a valid keyspace name.</exception>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.KeyspaceDiffers"/> if the keyspace exists with another number of buckets; <see cref="ErrorCode.KeyspaceDeleting"/>; or
    /// <see cref="ErrorCode.BadRequest"/>. If the call timed out, the keyspace may have been created.
    /// </exception>
    public async ValueTask<StoreKeyspace> CreateKeyspaceAsync(string name, KeyspaceOptions? options = null, CancellationToken cancellationToken = default) =>
        (await RunKeyspaceCallAsync(KeyspaceCall.Put(CheckName(name), options, _options.MaxAnswerBytes), options, cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Permanently deletes a keyspace and all its contents. After the call, no datacenter serves the keyspace.</summary>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The keyspace may still be deleted.</param>
    /// <returns>False if the keyspace does not exist or was already deleted.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not a valid keyspace name.</exception>
    /// <exception cref="StoreException">The keyspace is the default keyspace, or the call timed out. After a timeout, repeat the call.</exception>
    public ValueTask<bool> DeleteKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RemoveKeyspaceAsync(name, isForced: false, options, cancellationToken);

    /// <summary>
    /// Deletes a keyspace without contacting its buckets, which may be lost. A transaction in progress between this keyspace and others may then be applied
    /// only in part.
    /// </summary>
    /// <inheritdoc cref="DeleteKeyspaceAsync"/>
    public ValueTask<bool> AbandonKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RemoveKeyspaceAsync(name, isForced: true, options, cancellationToken);

    /// <summary>Returns a keyspace with its <see cref="StoreKeyspace.Usage"/>. The call wakes all buckets of the keyspace.</summary>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">There is no such keyspace, or a bucket did not answer before the deadline.</exception>
    public async ValueTask<StoreKeyspace> MeasureKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        (await RunKeyspaceCallAsync(KeyspaceCall.Measure(CheckName(name), _options.MaxAnswerBytes), options, cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Advances the revision of every bucket of this keyspace to the Unix time in microseconds. Call it before restoring records.</summary>
    /// <remarks>Later revisions and fencing tokens are then above all that any store has handed out. Watches continue. Repeating it is harmless.</remarks>
    /// <param name="options">The deadline of each request; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting. Buckets that have advanced stay so.</param>
    /// <returns>The lowest revision of the buckets.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/> below feature level 3; or a bucket did not answer before the deadline.</exception>
    public async ValueTask<Revision> AdvanceRevisionsAsync(CallOptions? options = null, CancellationToken cancellationToken = default)
    {
        var lowest = new Revision(ulong.MaxValue);
        for (int? cursor = 0; cursor is { } first;)
        {
            (var revision, cursor) = await RunAsync(new AdvanceRevisionsCall(first, _options.MaxAnswerBytes), options, cancellationToken).ConfigureAwait(false);
            lowest = revision < lowest ? revision : lowest;
        }

        return lowest;
    }

    private async ValueTask<bool> RemoveKeyspaceAsync(string name, bool isForced, CallOptions? options, CancellationToken cancellationToken)
    {
        try
        {
            await RunKeyspaceCallAsync(KeyspaceCall.Delete(CheckName(name), isForced, _options.MaxAnswerBytes), options, cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (StoreException e) when (e.Code == ErrorCode.KeyspaceNotFound)
        {
            return false;
        }
    }

    private ValueTask<ImmutableArray<StoreKeyspace>> RunKeyspaceCallAsync(KeyspaceCall call, CallOptions? options, CancellationToken cancellationToken) =>
        new CallRun<ImmutableArray<StoreKeyspace>>(Whole, call, options?.Timeout ?? _options.Timeout, cancellationToken).RunAsync();

    private static string CheckName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.Length is >= 1 and <= 63 && char.IsAsciiLetterOrDigit(name[0])
            && name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_')
            ? name
            : throw new ArgumentException(
                $"'{name}' can name no keyspace: that takes 1 to 63 letters, digits, - and _, first a letter or digit.", nameof(name));
    }
}
