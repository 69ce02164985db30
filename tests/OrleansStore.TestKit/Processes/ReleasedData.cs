using System.Formats.Tar;
using System.IO.Compression;

namespace OrleansStore.TestKit.Processes;

/// <summary>
/// Data folders that earlier releases wrote: in the folder that ORLEANSSTORE_RELEASES names, else in ../shared/releases beside the repository.
/// </summary>
internal static class ReleasedData
{
    public static readonly string Folder = Locate();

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
