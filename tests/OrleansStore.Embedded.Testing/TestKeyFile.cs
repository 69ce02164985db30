using System.Text;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Embedded.Testing;

/// <summary>A real file of master keys in a folder of its own.</summary>
internal sealed class TestKeyFile : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("orleansstore-key-");

    public TestKeyFile() => Write(First);

    /// <summary>The key that the file holds at first.</summary>
    public string First { get; } = MasterKeys.NewKey();

    public string Folder => _folder.FullName;

    public string Path => System.IO.Path.Combine(Folder, "master.key");

    public EncryptionOptions Options => new() { KeyFile = Path };

    public static string IdOf(string key) => MasterKeys.Parse(Encoding.ASCII.GetBytes(key), "a test").CurrentId;

    public void Write(params string[] lines) => File.WriteAllLines(Path, lines);

    public void Dispose() => _folder.Delete(recursive: true);
}
