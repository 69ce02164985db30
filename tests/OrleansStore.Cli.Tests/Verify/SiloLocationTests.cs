using OrleansStore.Cli.Verify;

namespace OrleansStore.Cli.Tests.Verify;

[Trait("Category", "Unit")]
public sealed class SiloLocationTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // The layouts of a global tool or one in a --tool-path, and of a local tool in the NuGet cache.
    [Theory]
    [InlineData(".store/orleansstore.cli/1.0.0/orleansstore.cli/1.0.0", ".store/orleansstore.server/1.0.0/orleansstore.server.linux-x64/1.0.0")]
    [InlineData("packages/orleansstore.cli/1.0.0", "packages/orleansstore.server.any/1.0.0")]
    public void Find_ReturnsTheServer_ThatIsInstalledWithTheTool(string tool, string server)
    {
        var toolFolder = Path.GetDirectoryName(Create($"{tool}/tools/net11.0/any/ostore.dll"))!;
        var expected = Create($"{server}/tools/net11.0/any/OrleansStore.Silo.dll");

        Assert.Equal(expected, SiloLocation.Find(given: null, toolFolder, searchPath: null));
    }

    [Fact]
    public void Find_ReturnsTheCommandOnThePath_WhenNoOtherServerExists()
    {
        var expected = Create(OperatingSystem.IsWindows() ? "bin/ostore-server.exe" : "bin/ostore-server");

        Assert.Equal(expected, SiloLocation.Find(given: null, _folder.Path, $"{_folder.Path}{Path.PathSeparator}{Path.GetDirectoryName(expected)}"));
    }

    [Fact]
    public void Find_SaysWhatToInstall_WhenThereIsNoServer()
    {
        var failure = Assert.Throws<UsageException>(() => SiloLocation.Find(given: null, _folder.Path, _folder.Path));

        Assert.Contains("OrleansStore.Server", failure.Message, StringComparison.Ordinal);
    }

    private string Create(string relativePath)
    {
        var file = new FileInfo(Path.Combine(_folder.Path, relativePath));
        file.Directory!.Create();
        File.WriteAllBytes(file.FullName, []);
        return file.FullName;
    }
}
