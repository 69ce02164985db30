using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Tests.Contract;

namespace OrleansStore.Storage.Tests.Encryption;

/// <summary>The contract over encrypted files on a real disk.</summary>
public sealed class EncryptedFileContractTests : EncryptionContract, IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("store-encrypted-").FullName;

    public void Dispose() => Directory.Delete(_path, recursive: true);

    internal override Task<StorageProcess> StartAsync(MasterKeys? keys) => FileProcess.StartAsync(_path, keys);

    internal override async Task<List<byte[]>> ReadStoredAsync()
    {
        List<byte[]> contents = [];
        var paths = Directory.EnumerateFiles(_path, "*", SearchOption.AllDirectories);
        foreach (var path in paths.Where(path => !Path.GetFileName(path).StartsWith("LOCK", StringComparison.Ordinal)).Order(StringComparer.Ordinal))
        {
            await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            contents.Add(new byte[file.Length]);
            await file.ReadExactlyAsync(contents[^1]);
        }

        return contents;
    }
}
