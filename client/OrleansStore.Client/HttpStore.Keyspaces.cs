using System.Collections.Immutable;
using OrleansStore.Client.Http;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <content>Keyspaces.</content>
public sealed partial class HttpStore
{
    private readonly KeyspaceViews<HttpStore> _keyspaces = new();

    private HttpStore(HttpStore whole, string keyspace)
    {
        (_isView, _keyspaces) = (true, whole._keyspaces);
        _environment = whole._environment with { Keyspace = keyspace == StoreKeyspace.DefaultName ? null : keyspace };
        _transport = new HttpTransport(this, _environment);
    }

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
        _transport.ExecuteAsync(new Request.ListKeyspaces(options?.Timeout), cancellationToken);

    /// <summary>Creates or updates a keyspace. The call is idempotent, so a program can make it at every start.</summary>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The settings of the keyspace and the timeout; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The change may still take effect.</param>
    /// <returns>The keyspace, which is now reachable through every datacenter.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not a valid keyspace name.</exception>
    /// <exception cref="StoreException">
    /// <see cref="ErrorCode.KeyspaceDiffers"/> if the keyspace never had that number of buckets; <see cref="ErrorCode.KeyspaceDeleting"/>; or
    /// <see cref="ErrorCode.BadRequest"/>. If the call timed out, the keyspace may have been created.
    /// </exception>
    public ValueTask<StoreKeyspace> CreateKeyspaceAsync(string name, KeyspaceOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.PutKeyspace(CheckName(name), options), cancellationToken);

    /// <summary>Permanently deletes a keyspace and all its contents. After the call, no datacenter serves the keyspace.</summary>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The keyspace may still be deleted.</param>
    /// <returns>False if the keyspace does not exist or was already deleted.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is not a valid keyspace name.</exception>
    /// <exception cref="StoreException">The keyspace is the default keyspace, or the call timed out. After a timeout, repeat the call.</exception>
    public ValueTask<bool> DeleteKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.DeleteKeyspace(CheckName(name), IsForced: false, options?.Timeout), cancellationToken);

    /// <summary>
    /// Deletes a keyspace without contacting its buckets, which may be lost. A transaction in progress between this keyspace and others may then be applied
    /// only in part.
    /// </summary>
    /// <inheritdoc cref="DeleteKeyspaceAsync"/>
    public ValueTask<bool> AbandonKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.DeleteKeyspace(CheckName(name), IsForced: true, options?.Timeout), cancellationToken);

    /// <summary>Deletes or abandons a keyspace even if it has files under object lock.</summary>
    internal ValueTask<bool> DestroyKeyspaceAsync(string name, bool isForced, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.DeleteKeyspace(CheckName(name), isForced, Timeout: null) { DestroysLockedFiles = true }, cancellationToken);

    /// <summary>Returns a keyspace with its <see cref="StoreKeyspace.Usage"/>. The call wakes all buckets of the keyspace.</summary>
    /// <param name="name">The keyspace name.</param>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">There is no such keyspace, or a bucket did not answer before the deadline.</exception>
    public ValueTask<StoreKeyspace> MeasureKeyspaceAsync(string name, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.MeasureKeyspace(CheckName(name), options?.Timeout), cancellationToken);

    /// <summary>Advances the revision of every bucket of this keyspace to the Unix time in microseconds. Call it before restoring records.</summary>
    /// <remarks>Later revisions and fencing tokens are then above all that any store has handed out. Watches continue. Repeating it is harmless.</remarks>
    /// <param name="options">The deadline of each request; null for the default one.</param>
    /// <param name="cancellationToken">Ends the waiting. Buckets that have advanced stay so.</param>
    /// <returns>The lowest revision of the buckets.</returns>
    /// <exception cref="StoreException">A bucket did not answer before the deadline.</exception>
    public ValueTask<Revision> AdvanceRevisionsAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.AdvanceRevisions(options), cancellationToken);

    /// <summary>Returns the progress and the settings of a keyspace's splits.</summary>
    internal ValueTask<Contract.SplitAnswer> GetSplitAsync(string name, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.GetSplit(CheckName(name)), cancellationToken);

    /// <summary>Starts to split a keyspace into a number of buckets.</summary>
    internal ValueTask<Contract.SplitAnswer> SplitKeyspaceAsync(string name, int buckets, bool isDryRun, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.SplitKeyspace(CheckName(name), buckets, isDryRun), cancellationToken);

    /// <summary>Raises the revision of this keyspace's only bucket to at least the given one, and marks all earlier revisions as compacted.</summary>
    internal ValueTask<Revision> LiftRevisionAsync(Revision to, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.LiftRevision(to), cancellationToken);

    /// <summary>Reads a page of the records that the fronts keep in this keyspace. The start is null, or that which the previous page returned.</summary>
    internal ValueTask<Contract.FrontRecordsAnswer> ListFrontRecordsAsync(
        string? start, bool isUncommitted, TimeSpan? timeout, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.ListFrontRecords(start, isUncommitted, timeout), cancellationToken);

    /// <summary>Writes such a record. Returns false if it exists and was to be left alone.</summary>
    internal ValueTask<bool> PutFrontRecordAsync(Contract.FrontRecordBody record, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.PutFrontRecord(record), cancellationToken);

    /// <summary>Shows a bucket of this keyspace, after an optional action: the rest of the route, such as <c>snapshot</c>.</summary>
    internal ValueTask<Contract.BucketAnswer> AdministerBucketAsync(long number, string? action, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.AdministerBucket(number, action), cancellationToken);

    /// <summary>Shows the encryption at rest of the datacenter that answers, optionally after adding a data key.</summary>
    internal ValueTask<Contract.EncryptionAnswer> AdministerEncryptionAsync(bool rotates, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.AdministerEncryption(rotates), cancellationToken);

    /// <summary>Lists the disks of all datacenters.</summary>
    internal ValueTask<Contract.DisksAnswer> ListDisksAsync(CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.ListDisks(), cancellationToken);

    /// <summary>Drains, resumes or scrubs a disk, or declares it lost.</summary>
    internal ValueTask<Contract.DiskEntry> ChangeDiskAsync(string id, string action, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.ChangeDisk(id, action), cancellationToken);

    /// <summary>Starts a check of this keyspace's files, or goes on waiting for the one with an id.</summary>
    internal ValueTask<Contract.FileCheckAnswer> CheckFilesAsync(bool isQuick, string? id, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.CheckFiles(isQuick, id), cancellationToken);

    private static string CheckName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.Length is >= 1 and <= 63 && char.IsAsciiLetterOrDigit(name[0])
            && name.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_')
            ? name
            : throw new ArgumentException(
                $"'{name}' is not a valid keyspace name. Use 1 to 63 letters, digits, '-' and '_', starting with a letter or digit.", nameof(name));
    }
}
