using System.Globalization;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>The names in the folder of a disk.</summary>
/// <remarks>
/// <code>
/// LOCK, LOCK.pid
/// disk.json                                      the store and the id of the disk
/// scrub.bin                                      the position of the scrub
/// &lt;keyspace&gt;/&lt;shard&gt;/&lt;content&gt;.&lt;copy&gt;          a copy
///                   &lt;content&gt;.&lt;copy&gt;.tmp      a copy that is being written
///                   &lt;content&gt;.&lt;copy&gt;.aside-T  a copy that the sweep set aside at the time T
/// </code>
/// A name counts only if it is exactly as the store writes it, so the store never deletes a file that it did not create.
/// </remarks>
internal sealed class FolderLayout(string root)
{
    public const string LockName = "LOCK";
    public const string ScrubName = "scrub.bin";

    private const string AsidePrefix = "aside-";

    public string Root => root;

    public static bool TryParseKeyspace(string name, out KeyspaceId keyspace)
    {
        var isNumber = uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var value);
        keyspace = new KeyspaceId(value);
        return isNumber && value <= KeyspaceId.MaxValue && keyspace.ToString() == name;
    }

    public static bool TryParseShard(string name, out byte shard) =>
        byte.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out shard) && NameOf(shard) == name;

    /// <summary>Parses the name of a copy that is in place or lies aside.</summary>
    public static bool TryParseCopy(KeyspaceId keyspace, byte shard, string name, out ListedCopy copy)
    {
        copy = default;
        var parts = name.Split('.', '-');
        var aside = 0UL;
        if (parts.Length is not (3 or 5) || !ContentId.TryParse(parts[0], out var content) || !TryParseHex(parts[1], out var random)
            || !TryParseHex(parts[2], out var deadline) || (parts.Length == 5 && !TryParseHex(parts[4], out aside)))
        {
            return false;
        }

        var id = new CopyId(random, new WallTime((long)deadline));
        copy = new ListedCopy(new CopyName(new BlockHome(keyspace, content), id), parts.Length == 5 ? new WallTime((long)aside) : null);
        return copy.Name.Shard == shard && id.Deadline.IsStorable && copy.AsideSince is not { IsStorable: false } && NameOf(copy) == name;
    }

    /// <summary>Parses the name of a copy that is being written, or whose writer has died.</summary>
    public static bool TryParseTemporary(KeyspaceId keyspace, byte shard, string name, out CopyName copy)
    {
        var listed = default(ListedCopy);
        var isTemporary = name.EndsWith(FileReplacement.TemporarySuffix, StringComparison.Ordinal)
            && TryParseCopy(keyspace, shard, name[..^FileReplacement.TemporarySuffix.Length], out listed) && listed.AsideSince is null;
        copy = listed.Name;
        return isTemporary;
    }

    public string FolderOf(KeyspaceId keyspace) => FilePath.Join(root, keyspace.ToString());

    public string FolderOf(KeyspaceId keyspace, byte shard) => FilePath.Join(FolderOf(keyspace), NameOf(shard));

    public string FolderOf(CopyName copy) => FolderOf(copy.Home.Keyspace, copy.Shard);

    public string PathOf(ListedCopy copy) => FilePath.Join(FolderOf(copy.Name), NameOf(copy));

    public string PathOf(CopyName copy) => PathOf(new ListedCopy(copy));

    public string TemporaryPathOf(CopyName copy) => PathOf(copy) + FileReplacement.TemporarySuffix;

    private static string NameOf(byte shard) => shard.ToString("x2", CultureInfo.InvariantCulture);

    private static string NameOf(ListedCopy copy) => copy.AsideSince is { } since
        ? string.Create(CultureInfo.InvariantCulture, $"{copy.Name}.{AsidePrefix}{since.UnixMilliseconds:x}")
        : copy.Name.ToString();

    private static bool TryParseHex(string text, out ulong value) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}
