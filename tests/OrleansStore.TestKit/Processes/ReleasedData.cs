using System.Formats.Tar;
using System.IO.Compression;

namespace OrleansStore.TestKit.Processes;

/// <summary>
/// Data that earlier releases wrote. The repository has one store of each format. The large ones are in the folder that
/// ORLEANSSTORE_RELEASES names, else in ../shared/releases beside the repository.
/// </summary>
internal static class ReleasedData
{
    public static readonly string Folder = Repository.PathOf("tests/releases");

    public static readonly string OutsideFolder = Locate();

    /// <summary>Returns the path of a file of a release, in the repository if that has it.</summary>
    public static string PathOf(string release, string name) =>
        Path.Combine(File.Exists(Path.Combine(Folder, release, name)) ? Folder : OutsideFolder, release, name);

    /// <summary>Unpacks an archive of data folders.</summary>
    public static void Unpack(string archive, string target)
    {
        Directory.CreateDirectory(target);
        using var file = File.OpenRead(archive);
        using var content = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(content, target, overwriteFiles: false);
    }

    private static string Locate()
    {
        if (Environment.GetEnvironmentVariable("ORLEANSSTORE_RELEASES") is { Length: > 0 } named)
        {
            return Path.GetFullPath(named);
        }

        return Path.GetFullPath(Path.Combine(Repository.Root, "..", "shared", "releases"));
    }
}
