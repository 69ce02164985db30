using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Extensions.Configuration;

/// <summary>The file with the last valid version of a configuration record. Several processes can share it.</summary>
internal sealed class LastGoodCopy(StoreConfigurationSource source)
{
    public string FilePath { get; } = Path.GetFullPath(source.Options.CopyPath ?? DefaultPath(source));

    /// <summary>Returns the copy, or null if there is none.</summary>
    public byte[]? Read() => File.Exists(FilePath) ? File.ReadAllBytes(FilePath) : null;

    public void Delete()
    {
        if (File.Exists(FilePath))
        {
            File.Delete(FilePath);
        }
    }

    /// <summary>Replaces the copy in one step, so that a crash leaves the old or the new version.</summary>
    public void Write(ReadOnlySpan<byte> json)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(FilePath)!);
        var temporary = $"{FilePath}.{Path.GetRandomFileName()}";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            using (var file = new FileStream(temporary, options))
            {
                file.Write(json);
                file.Flush(flushToDisk: true);
            }

            File.Move(temporary, FilePath, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    // The name includes the endpoints, so that a program never starts with the settings of another store.
    private static string DefaultPath(StoreConfigurationSource source)
    {
        var endpoints = source.Connection.Endpoints.Select(static endpoint => endpoint.AbsoluteUri).Order(StringComparer.Ordinal);
        var identity = $"{string.Join(',', endpoints)}\n{source.Connection.Keyspace}\n{source.Key}";
        var data = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        var name = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 16);
        return Path.Combine(data.Length > 0 ? data : AppContext.BaseDirectory, "OrleansStore", "configuration", $"{name}.json");
    }
}
