using System.Text;
using OrleansStore.Datacenters.Access;
using OrleansStore.Embedded.Testing;

namespace OrleansStore.Embedded.Tests.Access;

[Trait("Category", "Integration")]
public sealed class RootTokenFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("root-token");
    private readonly RecordingLogger _logger = new();
    private readonly SkippingClock _clock = new();
    private readonly string _token = AccessTokens.Create();

    private string FilePath => Path.Combine(_folder.FullName, "root-token");

    private TokenHash Hash => TokenHash.Of(_token);

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void File_MayAppearChangeAndVanish()
    {
        var file = Open();
        Assert.Equal((null, null), (file.Hash, file.Warning));

        File.WriteAllText(FilePath, $"{Hash}\n");
        file.Reload();
        Assert.Equal(Hash, file.Hash);
        Assert.Contains("has all rights", file.Warning, StringComparison.Ordinal);

        // The length and the time of the file stay the same.
        var (other, written) = (TokenHash.Of(AccessTokens.Create()), File.GetLastWriteTimeUtc(FilePath));
        File.WriteAllText(FilePath, $"{other}\n");
        File.SetLastWriteTimeUtc(FilePath, written);
        _clock.Skip(RootTokenFile.MaxAge);
        Assert.Equal(other, file.Hash);

        File.Delete(FilePath);
        _clock.Skip(RootTokenFile.MaxAge);
        Assert.Equal((null, null), (file.Hash, file.Warning));
        Assert.Equal([6500, 6500, 6501], _logger.Lines.Select(static line => line.Id));
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", " \n\n")]
    public void File_MayComeFromAnEditor(string encoding, string end)
    {
        File.WriteAllText(FilePath, $"{Hash}{end}", Encoding.GetEncoding(encoding));

        Assert.Equal(Hash, Open().Hash);
    }

    [Theory]
    [InlineData("")]
    [InlineData("sha256:12")]
    [InlineData("TOKEN")]
    [InlineData("HASH\nHASH")]
    public void MalformedFile_EndsTheRootToken_AndWarnsOnce_WithoutItsContent(string content)
    {
        File.WriteAllText(FilePath, $"{Hash}");
        var file = Open();

        File.WriteAllText(FilePath, content.Replace("HASH", $"{Hash}", StringComparison.Ordinal).Replace("TOKEN", _token, StringComparison.Ordinal));
        file.Reload();
        file.Reload();

        Assert.Null(file.Hash);
        Assert.StartsWith("There is no root token", Assert.Single(_logger.Lines[1..]).Text, StringComparison.Ordinal);
        Assert.DoesNotContain(_token, file.Warning, StringComparison.Ordinal);
    }

    [LinuxFact]
    public void SymbolicLink_IsFollowed_AndAFolderIsNoToken()
    {
        var target = Path.Combine(_folder.FullName, "target");
        File.WriteAllText(target, $"{Hash}\n");
        File.CreateSymbolicLink(FilePath, "target");
        var file = Open();
        Assert.Equal(Hash, file.Hash);

        File.Delete(target);
        Directory.CreateDirectory(target);
        file.Reload();

        Assert.Null(file.Hash);
        Assert.Contains("regular file", file.Warning, StringComparison.Ordinal);
    }

    private RootTokenFile Open() => new(FilePath, _clock, _logger);
}
