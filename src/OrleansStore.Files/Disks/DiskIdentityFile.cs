using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>Reads and writes <c>disk.json</c>, which makes a folder a disk of one store.</summary>
/// <remarks>
/// The checksum is the CRC-32C of the two ids, written one after the other. Without it, one wrong digit would turn the folder into a disk that no record names,
/// and the sweep would empty it. It covers the values and not the text, so the file survives an editor or a copy that changes line ends.
/// <code>
/// {
///   "formatVersion": 1,
///   "storeId": "00112233445566778899aabbccddeeff",
///   "diskId": "0123456789abcdef",
///   "checksum": "01234567"
/// }
/// </code>
/// </remarks>
internal static class DiskIdentityFile
{
    public const string Name = "disk.json";

    private const int FormatVersion = 1;
    private const int MaxBytes = 1024;

    /// <summary>Reads the id of the disk in a locked folder, or gives the folder a new one if it is empty.</summary>
    /// <exception cref="StoreException">The folder belongs to another store, has a newer format, or holds other data.</exception>
    /// <exception cref="CorruptionException">The file is damaged.</exception>
    public static async ValueTask<(DiskId Id, bool IsNew)> ReadOrCreateAsync(DiskEnvironment environment, string root)
    {
        var files = environment.Files;
        var found = await TryReadAsync(files, root);
        var (store, disk) = found ?? (environment.Store, NewId(environment.Random));
        if (found is null)
        {
            await files.ReplaceAsync(root, Name, Encode(store, disk));
        }

        if (store != environment.Store)
        {
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The folder {root} holds blocks of store {store}, but this is store {environment.Store}. Use another, empty folder.");
        }

        // A process that was killed may have created the file and its folders without syncing them.
        await files.SyncDirectoryAsync(root);
        await files.SyncAncestorsAsync(root);
        return (disk, found is null);
    }

    public static DiskId NewId(IRandomSource random) => new(Math.Max(1, random.NextUInt64()));

    /// <summary>Refuses a folder that is neither a disk nor empty. It changes nothing, so it can be called before the folder is locked.</summary>
    public static async ValueTask RequireDiskOrEmptyAsync(IFileSystem files, string root)
    {
        var names = await files.ListAsync(root);
        if (!names.Contains(Name) && names.FirstOrDefault(static name => !IsAllowedInEmptyFolder(name)) is { } other)
        {
            throw new StoreException(
                ErrorCode.StorageFailed,
                $"The folder {root} has no {Name} but is not empty: it contains '{other}'. Use an empty folder for a new disk, or restore {Name}.");
        }
    }

    /// <returns>Null if the file does not exist.</returns>
    public static async ValueTask<(StoreId Store, DiskId Disk)?> TryReadAsync(IFileSystem files, string root)
    {
        var path = FilePath.Join(root, Name);
        return await files.TryReadAsync(path, MaxBytes) is { } bytes ? Decode(path, bytes) : null;
    }

    public static byte[] Encode(StoreId store, DiskId disk) => Encoding.UTF8.GetBytes(string.Create(
        CultureInfo.InvariantCulture,
        $"{{\n  \"formatVersion\": {FormatVersion},\n  \"storeId\": \"{store}\",\n  \"diskId\": \"{disk}\",\n"
        + $"  \"checksum\": \"{Checksum(store, disk)}\"\n}}\n"));

    public static (StoreId Store, DiskId Disk) Decode(string path, ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(Utf8Text.WithoutMark(bytes));
            var root = document.RootElement;
            if (root.GetProperty("formatVersion").GetInt32() is not FormatVersion and var version)
            {
                throw new StoreException(
                    ErrorCode.UnsupportedFormat, $"{path} has format version {version}, but this release reads version {FormatVersion}. Use a later release.");
            }

            return StoreId.TryParse(root.GetProperty("storeId").GetString(), out var store)
                && DiskId.TryParse(root.GetProperty("diskId").GetString(), out var disk)
                && root.GetProperty("checksum").GetString() == Checksum(store, disk)
                ? (store, disk)
                : throw new FormatException("Its ids do not match its checksum.");
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new CorruptionException(
                $"{path} is damaged. Restore it, or use an empty folder as a new disk. Keep this one until `ostore file check` passes.", exception);
        }
    }

    // File systems, network storage and desktops leave such entries in a volume that is otherwise empty.
    private static bool IsAllowedInEmptyFolder(string name) =>
        name is "lost+found" or FolderLayout.LockName or FolderLayout.LockName + ".pid" or Name + FileReplacement.TemporarySuffix or ['.', ..];

    private static string Checksum(StoreId store, DiskId disk) =>
        Castagnoli.Append(0, Encoding.ASCII.GetBytes($"{store}{disk}")).ToString("x8", CultureInfo.InvariantCulture);
}
