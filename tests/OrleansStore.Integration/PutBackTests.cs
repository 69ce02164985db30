using System.Net;

namespace OrleansStore.Integration;

/// <summary>The data folder of a datacenter is put back to an earlier time: the datacenter starts anew while the process and the others in it go on.</summary>
public abstract class PutBackTests(ServerEngine engine) : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly string _arguments = $"--http-port {FreePorts.Take(ProcessGroup.Size)} --data data " + (engine == ServerEngine.Orleans
        ? $"--gateway-port {FreePorts.Take(ProcessGroup.Size)} --silo-port {FreePorts.Take(ProcessGroup.Size)}"
        : $"--peer-port {FreePorts.Take(ProcessGroup.Size)}");

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    [LinuxFact]
    public async Task Datacenter_JoinsAnewWithinItsProcess_WhenItsFolderIsOlder()
    {
        var (folder, copy) = (_folder.Child("data/dc2"), _folder.Child("copy"));
        await WriteAsync("old");
        Copy(folder, copy);
        await WriteAsync("new");
        Directory.Delete(folder, recursive: true);
        Directory.Move(copy, folder);

        await using var run = new SiloRun(_folder.Path, _arguments);
        using var client = new StoreClient((await run.ReadyAsync(ProcessGroup.Size))[1]);
        Assert.Equal("new", (await client.SendAsync("GET", "/v1/kv/a")).Body);

        // What it had stays beside what it has now.
        Assert.Contains(Directory.GetFiles(folder), file => Path.GetFileName(file).StartsWith("store.json.", StringComparison.Ordinal));
        Assert.Equal(0, await run.TerminateAsync());
    }

    private async Task WriteAsync(string value)
    {
        await using var run = new SiloRun(_folder.Path, _arguments);
        using var client = new StoreClient((await run.ReadyAsync(ProcessGroup.Size))[0]);
        Assert.True((await client.SendAsync("PUT", "/v1/kv/a", value)).Status is HttpStatusCode.Created or HttpStatusCode.OK);
        Assert.Equal(0, await run.TerminateAsync());
    }

    private static void Copy(string source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (var file in Directory.GetFiles(source))
        {
            File.Copy(file, Path.Combine(target, Path.GetFileName(file)));
        }

        foreach (var folder in Directory.GetDirectories(source))
        {
            Copy(folder, Path.Combine(target, Path.GetFileName(folder)));
        }
    }

    [Trait("Category", "Slow")]
    public sealed class OnOrleans() : PutBackTests(ServerEngine.Orleans);

    [Trait("Category", "Slow"), Trait("Category", "Long")]
    public sealed class OnTheEmbeddedEngine() : PutBackTests(ServerEngine.Embedded);
}
