namespace OrleansStore.Storage.Tests.Contract;

/// <summary>The contract over files on a real disk.</summary>
[Trait("Category", "Quick")]
public sealed class FileContractTests : StorageContract, IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("store-contract-").FullName;

    public void Dispose() => Directory.Delete(_path, recursive: true);

    internal override Task<StorageProcess> StartAsync() => FileProcess.StartAsync(_path);
}
