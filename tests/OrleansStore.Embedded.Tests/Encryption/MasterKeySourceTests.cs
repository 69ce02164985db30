using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Embedded.Tests.Encryption;

/// <summary>Real files and commands that provide master keys.</summary>
[Trait("Category", "Integration")]
public sealed class MasterKeySourceTests : IDisposable
{
    private readonly TestKeyFile _key = new();

    public void Dispose() => _key.Dispose();

    [LinuxFact]
    public async Task Command_GetsTheDatacenterAsData_NotAsShellText()
    {
        var (seen, injected) = (Path.Combine(_key.Folder, "seen"), Path.Combine(_key.Folder, "injected"));
        var name = $"dc1; touch {injected}";
        var options = new EncryptionOptions { KeyCommand = $"printf %s \"$ORLEANSSTORE_DATACENTER\" >{seen}; cat {_key.Path}" };

        var keys = await new MasterKeySource(options, name, TimeProvider.System).ReadAsync(CancellationToken.None);

        Assert.Equal((TestKeyFile.IdOf(_key.First), name, false), (keys.CurrentId, await File.ReadAllTextAsync(seen), File.Exists(injected)));
    }

    [LinuxFact]
    public async Task Command_MayWriteMuchToStandardError()
    {
        var keys = await CreateSource(new() { KeyCommand = $"head -c 1000000 /dev/zero >&2; cat {_key.Path}" }).ReadAsync(CancellationToken.None);

        Assert.Equal(TestKeyFile.IdOf(_key.First), keys.CurrentId);
    }

    [LinuxTheory]
    [InlineData("echo 'permission denied' >&2; exit 3", "exited with code 3 and reported: permission denied.")]
    [InlineData("set -x; echo KEY; exit 1", "echo [hidden]")]
    [InlineData("printf 'one\\n\\033[2Jtwo' >&2; exit 1", "reported: one [2Jtwo.")]
    [InlineData("yes KEY", "printed more than")]
    [InlineData("read passphrase", "exited with code 1.")]
    [InlineData("echo xKEY", "command of dc1 has no valid master key in line 1")]
    [InlineData("true", "has no master key")]
    public async Task FailingCommand_IsExplained_WithoutTheKey(string command, string expected) =>
        Assert.Contains(expected, await RefuseAsync(new() { KeyCommand = command.Replace("KEY", _key.First, StringComparison.Ordinal) }));

    [LinuxFact]
    public async Task HangingCommand_TimesOut_AndItsChildrenAreEnded()
    {
        var file = Path.Combine(_key.Folder, "pid");

        var time = new FakeTimeProvider();
        var options = new EncryptionOptions { KeyCommand = $"sleep 600 & echo $! >{file}.new; mv {file}.new {file}; wait" };
        var reading = new MasterKeySource(options, "dc1", time).ReadAsync(CancellationToken.None);
        await Eventually.HoldsAsync(() => File.Exists(file), static () => "the child has started");

        time.Advance(options.KeyCommandTimeout);

        Assert.Contains("did not finish within 30 s", (await Assert.ThrowsAsync<MasterKeyException>(() => reading)).Message);
        var status = $"/proc/{int.Parse(await File.ReadAllTextAsync(file), CultureInfo.InvariantCulture)}/status";
        await Eventually.HoldsAsync(() => HasEnded(status), static () => "the child has ended");
    }

    [Fact]
    public async Task UnusableFile_IsExplained_WithoutTheKey()
    {
        Assert.Contains("it does not exist", await RefuseAsync(new() { KeyFile = _key.Path + ".missing" }));
        Assert.Contains("it is a folder", await RefuseAsync(new() { KeyFile = _key.Folder }));
        Assert.Contains("must be the name of a file", await RefuseAsync(new() { KeyFile = _key.First }));
        _key.Write(_key.First, new string('#', MasterKeys.MaxTextBytes));
        Assert.Contains("it has more than", await RefuseAsync(_key.Options));
    }

    [LinuxFact]
    public async Task Pipe_IsReadOnce()
    {
        var pipe = Path.Combine(_key.Folder, "pipe");
        using (var create = Process.Start("mkfifo", [pipe]))
        {
            await create.WaitForExitAsync();
        }

        using var writer = Process.Start("cp", [_key.Path, pipe]);
        var source = CreateSource(new() { KeyFile = pipe });

        Assert.Same(await source.ReadAsync(CancellationToken.None), await source.ReadAsync(CancellationToken.None));
        Assert.False(source.IsRegularFile);
    }

    [LinuxFact]
    public void KeyFile_IsARisk_IfOthersCanReadIt_OrItIsInsideTheDataFolder()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var link = Directory.CreateSymbolicLink(Path.Combine(_key.Folder, "link"), _key.Folder).FullName;
        File.SetUnixFileMode(_key.Path, UnixFileMode.UserRead);
        Assert.Empty(KeyFile.FindRisks(_key.Path, Path.Combine(_key.Folder, "master")));
        Assert.Contains("inside the data folder", Assert.Single(KeyFile.FindRisks(_key.Path, _key.Folder + "/")));
        Assert.Contains("inside the data folder", Assert.Single(KeyFile.FindRisks(_key.Path, link)));
        File.SetUnixFileMode(_key.Path, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Contains("chmod 600", Assert.Single(KeyFile.FindRisks(_key.Path, dataDirectory: null)));
    }

    [Fact]
    public void Options_ReportAllErrors() => Assert.Equal(
        5,
        new EncryptionOptions { KeyFile = " ", KeyCommand = "a", KeyCommandTimeout = default, RotationInterval = default, RewriteBytesPerSecond = 0 }
            .Validate().Count);

    private static MasterKeySource CreateSource(EncryptionOptions options) => new(options, "dc1", TimeProvider.System);

    private static bool HasEnded(string statusFile)
    {
        try
        {
            return File.ReadAllText(statusFile).Contains("(zombie)", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return true;
        }
    }

    private async Task<string> RefuseAsync(EncryptionOptions options)
    {
        var refusal = await Assert.ThrowsAsync<MasterKeyException>(() => CreateSource(options).ReadAsync(CancellationToken.None));
        Assert.DoesNotContain(_key.First[..40], refusal.ToString(), StringComparison.Ordinal);
        return refusal.Message;
    }
}
