using System.Collections.Frozen;
using System.IO.Compression;
using System.Security.Cryptography;

namespace OrleansStore.Http.WebConsole;

/// <summary>A file of the web console, which is embedded in this assembly. Safe for concurrent use.</summary>
internal sealed class ConsoleFile
{
    private const string ResourcePrefix = "console/";
    private const int TagBytes = 12;

    // A file is loaded at its first request, so a process whose console is never opened spends no memory on it.
    private static readonly FrozenDictionary<string, Lazy<ConsoleFile>> Files = typeof(ConsoleFile).Assembly.GetManifestResourceNames()
        .Where(static name => name.StartsWith(ResourcePrefix, StringComparison.Ordinal))
        .ToFrozenDictionary(static name => name[ResourcePrefix.Length..].Replace('\\', '/'), static name => new Lazy<ConsoleFile>(() => new(name)));

    private ConsoleFile(string resource)
    {
        using var source = typeof(ConsoleFile).Assembly.GetManifestResourceStream(resource)!;
        var bytes = new byte[source.Length];
        source.ReadExactly(bytes);
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            gzip.Write(bytes);
        }

        (Bytes, GzipBytes) = (bytes, compressed.ToArray());
        EntityTag = $"W/\"{Convert.ToHexStringLower(SHA256.HashData(bytes), 0, TagBytes)}\"";
        ContentType = Path.GetExtension(resource) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/plain; charset=utf-8",
        };
    }

    public ReadOnlyMemory<byte> Bytes { get; }

    public ReadOnlyMemory<byte> GzipBytes { get; }

    /// <summary>A hash of the content. The tag is weak, because it stands for both encodings.</summary>
    public string EntityTag { get; }

    public string ContentType { get; }

    /// <summary>Returns the file with exactly this path below <c>/console/</c>, or null.</summary>
    public static ConsoleFile? Find(string path) => Files.GetValueOrDefault(path)?.Value;
}
