using System.Globalization;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Folders;

/// <summary>The data folder of one datacenter, locked by this process. For local files, this lock enforces invariant "one writer per replica".</summary>
/// <remarks>
/// <code>
/// &lt;data&gt;/&lt;datacenter&gt;/
///   LOCK                            held as long as this object lives; LOCK.pid names the holder
///   store.json                      the store identity; written last when a folder is initialized
///   KEYRING                         the data keys, if the folder is encrypted; it is never set aside
///   BALLAST                         no data; it holds space for when the disk is full
///   wal/00000001.wal …              the log
///   snapshots/&lt;bucket&gt;/&lt;revision&gt;.snap
///   snapshots/&lt;bucket&gt;/&lt;from&gt;-&lt;to&gt;.&lt;number&gt;.table
///   ASIDE.&lt;incarnation&gt;             exists while the other files are being set aside; holds the new formation record
///   *.&lt;incarnation&gt;                 set-aside data; never read again, and deleted when disk space is low
/// </code>
/// </remarks>
public sealed partial class DataFolder : IAsyncDisposable
{
    private const string LockName = "LOCK";
    private const string OutdatedPrefix = "ASIDE.";
    private const string FormationName = "formation.bin";
    private const string LogName = "wal";
    private const string SnapshotsName = "snapshots";

    private readonly IFileSystem _files;
    private readonly IAsyncDisposable _lock;
    private bool _hasKeyring;
    private bool _isIdentityEncrypted;
    private Keyring? _keyring;
    private long _replacementBytes;

    private DataFolder(IFileSystem files, string path, IAsyncDisposable folderLock, DiskActivity? activity)
    {
        (_files, IsLocal) = (files, files is LocalFileSystem);
        if (files is IAllocatingFileSystem allocating)
        {
            Ballast = new Ballast(allocating, FilePath.Join(path, Ballast.FileName));
            _files = new BallastFileSystem(allocating, Ballast);
        }

        _files = ObservedFileSystem.Over(_files, activity);
        Path = path;
        _lock = folderLock;
    }

    /// <summary>The folder's path.</summary>
    public string Path { get; }

    /// <summary>The identity of the store that owns the data; null while the folder is empty. No request may be served until the identity is known.</summary>
    public StoreIdentity? Identity { get; private set; }

    internal IFileSystem Files => _files;

    /// <summary>Null if the file system cannot allocate space.</summary>
    internal Ballast? Ballast { get; }

    /// <summary>Whether its files count against the process's limit of open files.</summary>
    internal bool IsLocal { get; }

    /// <inheritdoc cref="SpaceReport.ReplacementBytes"/>
    internal long ReplacementBytes => Volatile.Read(ref _replacementBytes);

    internal string LogDirectory => FilePath.Join(Path, LogName);

    internal string SnapshotDirectory => FilePath.Join(Path, SnapshotsName);

    /// <summary>Creates the folder if it is missing, locks it, and reads its identity.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="path">The path of the folder, with <c>/</c> as the separator.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataFolderInUse"/>, or <see cref="ErrorCode.UnsupportedFormat"/>.</exception>
    /// <exception cref="CorruptionException"><c>store.json</c> is damaged, or is missing although the log has been used.</exception>
    /// <exception cref="IOException">An IO operation failed.</exception>
    public static ValueTask<DataFolder> OpenAsync(IFileSystem files, string path) => OpenAsync(files, path, activity: null);

    internal static async ValueTask<DataFolder> OpenAsync(IFileSystem files, string path, DiskActivity? activity)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentException.ThrowIfNullOrEmpty(path);
        await files.CreateDirectoryAsync(path);
        var folder = new DataFolder(files, path, await files.LockAsync(FilePath.Join(path, LockName)), activity);
        try
        {
            await folder.FinishMovingOutdatedAsync();
            folder.Identity = await folder.ReadIdentityAsync();
            return folder;
        }
        catch
        {
            await folder.DisposeAsync();
            throw;
        }
    }

    /// <summary>Initializes an empty folder for a store. The result is durable on completion; an earlier crash leaves the folder empty.</summary>
    /// <exception cref="InvalidOperationException">The folder is not empty.</exception>
    /// <exception cref="IOException">An IO operation failed.</exception>
    public async ValueTask InitializeAsync(StoreIdentity identity)
    {
        ArgumentNullException.ThrowIfNull(identity);
        if (Identity is not null)
        {
            throw new InvalidOperationException($"The data folder {Path} already holds store {Identity.StoreId}.");
        }

        // Write store.json last. Its presence then implies that a log exists, so a missing log is never mistaken for a new store.
        await _files.CreateDirectoryAsync(LogDirectory);
        await _files.CreateDirectoryAsync(SnapshotDirectory);
        await _files.SyncDirectoryAsync(Path);
        var segment = await new SegmentFactory(_files, LogDirectory, identity).CreateAsync(1, firstSequence: 1, firstSegment: 1, previousEnd: 0);
        await segment.File.DisposeAsync();
        await _files.SyncAncestorsAsync(Path);
        await WriteIdentityAsync(identity);
        Identity = identity;
    }

    /// <summary>
    /// Empties the folder without deleting data, by appending a number to the names of its contents. No storage may be open on the folder. The result is
    /// durable on completion. If a crash interrupts the operation, it is finished when the folder is next opened.
    /// </summary>
    /// <param name="number">The suffix to append, which is the incarnation of the data.</param>
    /// <param name="formation">The formation record for the emptied folder. It holds the settings with which the store was created, so it must exist as soon as
    /// the old record is gone.</param>
    /// <exception cref="IOException">An IO operation failed.</exception>
    public async ValueTask SetAsideAsync(ulong number, ReadOnlyMemory<byte> formation)
    {
        await _files.ReplaceAsync(Path, OutdatedPrefix + number.ToString(CultureInfo.InvariantCulture), formation);
        await FinishMovingOutdatedAsync();
        Identity = null;
    }

    /// <summary>Keeps the space for the next version of a file of this size free of all admitted writes. One such file is replaced at a time.</summary>
    /// <remarks>It keeps twice the size, because the file may grow while an admitted write is in flight.</remarks>
    internal void KeepSpaceToReplace(long bytes) => Volatile.Write(ref _replacementBytes, Math.Max(_replacementBytes, 2 * bytes));

    /// <summary>Returns whether encryption has been turned on. It needs no key.</summary>
    internal ValueTask<bool> IsEncryptedAsync() => ValueTask.FromResult(_hasKeyring || _isIdentityEncrypted);

    /// <summary>Checks the master keys and changes nothing. If there are keys, storage that is opened on the folder afterwards encrypts it.</summary>
    /// <param name="masterKeys">The keys, or null if none were given.</param>
    /// <param name="time">Dates new data keys.</param>
    /// <exception cref="MasterKeyException">The folder is encrypted, and the master key is missing or wrong.</exception>
    /// <exception cref="CorruptionException">The keyring is damaged or missing.</exception>
    /// <exception cref="IOException">An IO operation failed.</exception>
    internal async ValueTask UnlockAsync(MasterKeys? masterKeys, TimeProvider time) =>
        _keyring = await Keyring.UnlockAsync(new KeyringFile(_files, Path, _hasKeyring), masterKeys, _isIdentityEncrypted, time);

    /// <summary>Makes the keyring durable, and then makes older releases refuse the folder. Only after that may encrypted data be written.</summary>
    /// <returns>Null if the folder is not encrypted and has no master key.</returns>
    internal async ValueTask<Keyring?> StartEncryptingAsync(StoreIdentity identity)
    {
        if (_keyring is null)
        {
            return _hasKeyring || _isIdentityEncrypted ? throw MasterKeyException.Missing(Path) : null;
        }

        await _keyring.StartAsync(CancellationToken.None);
        _hasKeyring = true;
        if (!_isIdentityEncrypted)
        {
            await WriteIdentityAsync(identity);
            _isIdentityEncrypted = true;
        }

        return _keyring;
    }

    /// <summary>Releases the lock. Dispose any storage that was opened on the folder first.</summary>
    public ValueTask DisposeAsync() => _lock.DisposeAsync();

    private ValueTask WriteIdentityAsync(StoreIdentity identity) =>
        _files.ReplaceAsync(Path, StoreFile.Name, _hasKeyring ? StoreFile.ToEncrypted(StoreFile.Encode(identity)) : StoreFile.Encode(identity));

    private async ValueTask FinishMovingOutdatedAsync()
    {
        var names = await _files.ListAsync(Path);
        var marker = names.FirstOrDefault(static name =>
            name.StartsWith(OutdatedPrefix, StringComparison.Ordinal)
                && ulong.TryParse(name.AsSpan(OutdatedPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out _));
        if (marker is null)
        {
            return;
        }

        foreach (var name in names.Where(IsOwn))
        {
            await _files.RenameAsync(FilePath.Join(Path, name), FilePath.Join(Path, $"{name}.{marker[OutdatedPrefix.Length..]}"));
        }

        // Rename the marker last, which makes it the new formation record. While the marker exists, the other files are not read.
        await _files.SyncDirectoryAsync(Path);
        await _files.RenameAsync(FilePath.Join(Path, marker), FilePath.Join(Path, FormationName));
        await _files.SyncDirectoryAsync(Path);
    }

    // The folder may be the root of a volume, and so contain entries that belong to the file system.
    private static bool IsOwn(string name) =>
        name is LogName or SnapshotsName || name.EndsWith(".json", StringComparison.Ordinal) || name.EndsWith(".bin", StringComparison.Ordinal);

    private async ValueTask<StoreIdentity?> ReadIdentityAsync()
    {
        var names = await _files.ListAsync(Path);
        _hasKeyring = names.Contains(KeyringFile.Name);
        var path = FilePath.Join(Path, StoreFile.Name);
        await _files.DeleteAsync(path + SegmentFactory.TemporarySuffix);
        if (!names.Contains(StoreFile.Name))
        {
            await RequireUnusedAsync(path);
            return null;
        }

        await using var file = await _files.OpenAsync(path, FileOpenMode.Read);
        var bytes = new byte[StoreFile.MaxBytes];
        var read = await file.ReadAsync(0, bytes);
        var identity = StoreFile.Decode(path, bytes.AsSpan(0, read));
        _isIdentityEncrypted = StoreFile.IsEncrypted(bytes.AsSpan(0, read));
        return identity;
    }

    private async ValueTask RequireUnusedAsync(string identityPath)
    {
        // A crash during initialization leaves at most one segment with no batches, and no snapshots.
        foreach (var name in await _files.ListAsync(LogDirectory))
        {
            var path = FilePath.Join(LogDirectory, name);
            await using var file = await _files.OpenAsync(path, FileOpenMode.Read);
            if (await file.GetLengthAsync() > SegmentHeader.SizeBytes || (SegmentFile.TryParseName(name, out var number) && number > 1))
            {
                throw new CorruptionException(identityPath, 0, $"the identity of the store whose log is {path}", "no such file");
            }
        }

        if ((await _files.ListAsync(SnapshotDirectory)).Count > 0)
        {
            throw new CorruptionException(identityPath, 0, $"the identity of the store whose snapshots are in {SnapshotDirectory}", "no such file");
        }
    }
}
