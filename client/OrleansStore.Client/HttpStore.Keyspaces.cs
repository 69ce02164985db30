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

    // What is about the store as a whole is asked for outside of every keyspace.
    private CallEnvironment Whole => _environment.Keyspace is null ? _environment : _environment with { Keyspace = null };

    /// <summary>Returns the same store with the keys, locks and leases of a keyspace. It shares the connections of this object and ends with it.</summary>
    /// <param name="name">The keyspace: 1 to 63 letters, digits, <c>-</c> and <c>_</c>, first a letter or digit. It need not be there yet: until it is, calls fail with <see cref="ErrorCode.KeyspaceNotFound"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="name"/> can name no keyspace.</exception>
    public HttpStore InKeyspace(string name) => _keyspaces.GetOrCreate(CheckName(name), keyspace => new HttpStore(this, keyspace));

    /// <inheritdoc/>
    IStore IStore.InKeyspace(string name) => InKeyspace(name);

    /// <summary>Lists all keyspaces, <c>default</c> first.</summary>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="StoreException">There was no answer before the deadline.</exception>
    public ValueTask<ImmutableArray<StoreKeyspace>> ListKeyspacesAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RunKeyspaceCallAsync(KeyspaceCall.List(_options.MaxAnswerBytes), options, cancellationToken);

    /// <summary>Creates a keyspace, or changes it. Repeating it is harmless, so a program can do it whenever it starts.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="options">What it is to be like, and the deadline; null for what is usual.</param>
    /// <param name="cancellationToken">Ends the waiting, not the change.</param>
    /// <returns>The keyspace; it is found through every datacenter from now on.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> can name no keyspace.</exception>
    /// <exception cref="StoreException"><see cref="ErrorCode.KeyspaceDiffers"/>: there is one with another number of buckets; <see cref="ErrorCode.KeyspaceDeleting"/>; <see cref="ErrorCode.BadRequest"/>; or there was no answer before the
    /// deadline, and it may have been created.</exception>
    public async ValueTask<StoreKeyspace> CreateKeyspaceAsync(string name, KeyspaceOptions? options = null, CancellationToken cancellationToken = default) =>
        (await RunKeyspaceCallAsync(KeyspaceCall.Put(CheckName(name), options, _options.MaxAnswerBytes), options, cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Deletes a keyspace with everything in it, for good. When it has, no datacenter serves it any more.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting; it may be deleted all the same.</param>
    /// <returns>False where there is none of that name, or none any more.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> can name no keyspace.</exception>
    /// <exception cref="StoreException">It is the default one, or there was no answer before the deadline: ask again.</exception>
    public ValueTask<bool> DeleteKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RemoveKeyspaceAsync(name, isForced: false, options, cancellationToken);

    /// <summary>Deletes a keyspace without asking its buckets, which may be lost. A transaction that is under way between it and others may then be performed in part.</summary>
    /// <inheritdoc cref="DeleteKeyspaceAsync"/>
    public ValueTask<bool> AbandonKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        RemoveKeyspaceAsync(name, isForced: true, options, cancellationToken);

    /// <summary>Describes a keyspace with its <see cref="StoreKeyspace.Usage"/>. That wakes all its buckets.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="options">The deadline; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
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
            await RunKeyspaceCallAsync(KeyspaceCall.Delete(CheckName(name), isForced, _options.MaxAnswerBytes), options, cancellationToken).ConfigureAwait(false);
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
        return name.Length is >= 1 and <= 63 && char.IsAsciiLetterOrDigit(name[0]) && name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_')
            ? name
            : throw new ArgumentException($"'{name}' can name no keyspace: that takes 1 to 63 letters, digits, - and _, first a letter or digit.", nameof(name));
    }
}
