using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Datacenters.Links;

namespace OrleansStore.Cli.Tests.Security;

[Trait("Category", "Unit")]
public sealed class InitTests : IDisposable
{
    private const string Two = "--datacenter dc1=10.0.1.1 --datacenter dc2=10.0.2.1";

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Servers_GetTheirOwnMasterKeys_AndShareTheOtherSecrets_InPrivateFiles()
    {
        var result = (await RunAsync(Two)).Ends(ExitCode.Ok);

        var token = Read("admin/token").Trim();
        Assert.DoesNotContain(token, result.Output, StringComparison.Ordinal);
        Assert.Equal($"{TokenHash.Of(token)}\n", Read("dc2/root-token"));
        Assert.NotEqual(Read("dc1/master.key"), Read("dc2/master.key"));
        Assert.Equal(Read("dc1/backup.key"), Read("dc2/backup.key"));
        Assert.Equal("on", Setting("dc1", "Access"));
        Assert.Single(Snapshot(), file => file.Text == Read("authority/peer-ca.key"));
        Assert.All(Snapshot(), static file =>
            Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file.Path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)));
    }

    [Fact]
    public async Task Ports_Differ_OnlyOnTheSameMachine()
    {
        (await RunAsync("--datacenter a=10.0.1.1 --datacenter b=b.example,10.0.1.1 --datacenter c=[fd00::1] --s3-port 5102")).Ends(ExitCode.Ok);

        Assert.Equal(("10.0.1.1:5101", "10.0.1.1:5102"), (Setting("a", "Http"), Setting("a", "S3")));
        Assert.Equal(("10.0.1.1:5103", "10.0.1.1:5104"), (Setting("b", "Http"), Setting("b", "S3")));
        Assert.Equal("b=b.example:5202,c=[fd00::1]:5201", Setting("a", "Remotes"));
        Assert.Equal("b.example:5202", Setting("b", "PublicGateway"));
        using var certificate = X509Certificate2.CreateFromPem(Read("b/http.pem"));
        Assert.True(certificate.MatchesHostname(new Uri(Setting("b", "PublicHttp")).Host));
    }

    [Fact]
    public async Task SiloWithLocalDisks_GetsSeeds_AndNoOtherServerNamesIt()
    {
        (await RunAsync($"{Two} --silo dc1=10.0.1.2")).Ends(ExitCode.Ok);

        Assert.DoesNotContain("Remotes", (await RunAsync("--silo dc1=10.0.1.3")).Ends(ExitCode.Ok).Output, StringComparison.Ordinal);
        Assert.Equal(("dc1-3", "10.0.1.1:5201,10.0.1.2:5201"), (Setting("dc1.3", "Silo"), Setting("dc1.3", "Seed")));
        Assert.Equal(("https://10.0.1.3:5101", "dc1=10.0.1.1:5201"), (Setting("dc1.3", "PublicHttp"), Setting("dc2", "Remotes")));
    }

    [Fact]
    public async Task OnlyDatacenter_MayFoundAStoreOnce()
    {
        (await RunAsync("--datacenter dc1=10.0.1.1 --silo dc1=10.0.1.2")).Ends(ExitCode.Ok);

        Assert.Equal("{config}/new-store", Setting("dc1", "NewStoreFile"));
        Assert.Equal([Path.Combine(_folder.Path, "dc1", "new-store")], Directory.GetFiles(_folder.Path, "new-store", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task LaterRuns_NeedOnlyTheAuthority_AndChangeNoFile()
    {
        (await RunAsync($"{Two} --postgres Database={{datacenter}} --http-port 443 --backup-target main=s3://backups")).Ends(ExitCode.Ok);
        var masterKey = Read("dc1/master.key");
        Directory.Delete(_folder.Child("dc1"), recursive: true);
        var before = Snapshot();

        var silo = (await RunAsync("--silo dc1=10.0.1.2")).Ends(ExitCode.Ok);
        (await RunAsync("--datacenter dc3=10.0.2.1 --join ticket")).Ends(ExitCode.Ok);

        Assert.Superset(before, Snapshot());
        Assert.Contains("dc1=10.0.1.2:5201", silo.Output, StringComparison.Ordinal);
        Assert.Equal((masterKey, "Database={datacenter}"), (Read("dc1.2/master.key"), Setting("dc1.2", "Postgres")));
        Assert.Equal(("10.0.2.1:444", "main=s3://backups", "ticket"), (Setting("dc3", "Http"), Setting("dc3", "BackupTarget"), Setting("dc3", "Join")));
        Assert.Equal("dc1=10.0.1.1:5201,dc1=10.0.1.2:5201,dc2=10.0.2.1:5201", Setting("dc3", "Remotes"));
        Assert.False(File.Exists(_folder.Child("dc3/root-token")));
        Assert.Equal(Read("dc2/peer-ca.pem"), Read("dc3/peer-ca.pem"));
        using var peer = X509Certificate2.CreateFromPem(Read("dc1.2/peer.pem"));
        Assert.Null(PeerCredentials.FindNameMismatch(peer, "dc1"));
    }

    [Fact]
    public async Task Replacement_KeepsTheNameAndTheKeys_AndLaterServersKnowItsHost()
    {
        const string Replace = "--datacenter dc1=10.0.9.1 --join ticket";
        (await RunAsync($"{Two} --postgres Database={{datacenter}}")).Ends(ExitCode.Ok);
        var masterKey = Read("dc1/master.key");
        await RefusesAsync("--datacenter dc1=10.0.9.1", ExitCode.PreconditionFailed, "ostore datacenter add dc1");
        await RefusesAsync(Replace, ExitCode.PreconditionFailed, "the folder of the lost server");
        Directory.Delete(_folder.Child("dc1"), recursive: true);

        var result = (await RunAsync(Replace)).Ends(ExitCode.Ok);
        (await RunAsync("--datacenter dc3=10.0.3.1 --join later")).Ends(ExitCode.Ok);

        Assert.Contains("Replace 10.0.1.1:5201 by 10.0.9.1:5201", result.Output, StringComparison.Ordinal);
        Assert.Equal((masterKey, "ticket", "Database={datacenter}"), (Read("dc1/master.key"), Setting("dc1", "Join"), Setting("dc1", "Postgres")));
        Assert.Equal(("dc2=10.0.2.1:5201", "dc1=10.0.9.1:5201,dc2=10.0.2.1:5201"), (Setting("dc1", "Remotes"), Setting("dc3", "Remotes")));
        Assert.False(File.Exists(_folder.Child("dc1/root-token")));
    }

    [Fact]
    public async Task StoreForARestore_KeepsWhatClientsAndBackupsNeed_AndNoOtherSecret()
    {
        (await RunAsync($"{Two} --http-port 443 --backup-target main=s3://backups --backup-s3-endpoint https://127.0.0.1:9000/")).Ends(ExitCode.Ok);

        (await RunAsync($"--datacenter dc1=10.0.4.1 --restore-of {_folder.Path}", "new")).Ends(ExitCode.Ok);

        Assert.All(["admin/ca.pem", "authority/ca.key", "dc1/backup.key"], file => Assert.Equal(Read(file), Read($"new/{file}")));
        Assert.All(["admin/token", "dc1/peer-ca.pem", "dc1/master.key"], file => Assert.NotEqual(Read(file), Read($"new/{file}")));
        Assert.Equal(("10.0.4.1:443", "https://127.0.0.1:9000"), (Setting("new/dc1", "Http"), Setting("new/dc1", "BackupS3Endpoint")));
        await RefusesAsync($"--datacenter dc3=10.0.3.1 --restore-of {_folder.Child("new")}", ExitCode.Usage, "Name a new folder");
    }

    [Fact]
    public async Task FolderOfAnEarlierRelease_NeedsNoS3Endpoint()
    {
        (await RunAsync(Two)).Ends(ExitCode.Ok);
        await File.WriteAllTextAsync(_folder.Child("authority/store.json"), """{"firstPorts":{"Http":1,"Gateway":2,"Silo":3},"backupTargets":[]}""");

        (await RunAsync("--silo dc1=10.0.1.2")).Ends(ExitCode.Ok);
    }

    [Theory]
    [InlineData($"{Two} --restore-of nowhere", "an earlier `ostore init`")]
    [InlineData($"{Two} --backup-s3-endpoint https://127.0.0.1", "without --backup-target")]
    [InlineData($"{Two} --backup-target main=s3://backups --backup-s3-endpoint https://user:secret@127.0.0.1", "without a path or a user")]
    [InlineData("", "Name the datacenters")]
    [InlineData("--datacenter dc1", "needs the host")]
    [InlineData("--datacenter dc1=0.0.0.0", "without a wildcard")]
    [InlineData("--datacenter dc1=10.0.1.1:5101", "without scheme or port")]
    [InlineData("--datacenter a/b=10.0.1.1", "invalid name")]
    [InlineData("--datacenter Admin=10.0.1.1", "another folder of that name")]
    [InlineData($"{Two} --datacenter dc3=localhost", "loopback")]
    [InlineData($"{Two} --datacenter dc3=10.0.1.1 --http-port 65535", "no port left")]
    [InlineData($"{Two} --silo dc9=10.0.1.2", "no datacenter dc9")]
    [InlineData($"{Two} --postgres Database=one", "its own database")]
    [InlineData($"{Two} --join ticket", "for a new store")]
    [InlineData($"{Two} --backup-target backups", "NAME=file:DIR")]
    public Task FirstRun_WritesNothing_AfterAMistake(string arguments, string message) => RefusesAsync(arguments, ExitCode.Usage, message);

    [Fact]
    public async Task LaterRun_WritesNothing_AfterAMistake()
    {
        (await RunAsync(Two)).Ends(ExitCode.Ok);
        Directory.Move(_folder.Child("dc2"), _folder.Child("dc3"));
        await File.WriteAllTextAsync(_folder.Child("dc4"), "This file is in the way of a folder.");

        await RefusesAsync(Two, ExitCode.PreconditionFailed, "dc1 already exists");
        await RefusesAsync("--datacenter dc3=10.0.1.1", ExitCode.Usage, "ostore datacenter add dc3 --address 10.0.1.1:5202");
        await RefusesAsync("--datacenter dc3=10.0.3.1 --join ticket", ExitCode.PreconditionFailed, "http.key already exists");
        await RefusesAsync("--datacenter dc4=10.0.4.1 --join ticket", ExitCode.Failed, "dc4");
    }

    [Fact]
    public async Task Silos_KeepTheLimitsOfTheStore_AndGetUnusedNames()
    {
        var longest = new string('a', 63);
        await RefusesAsync($"--datacenter {longest}=10.0.1.1 --silo {longest}=10.0.1.2", ExitCode.Usage, "63 characters");
        await RefusesAsync(Two + string.Concat(Enumerable.Repeat(" --silo dc1=10.0.1.2", 63)), ExitCode.Usage, "at most 64 silos");

        (await RunAsync("--datacenter eu=10.0.1.1 --datacenter eu-2=10.0.2.1 --silo eu=10.0.1.2")).Ends(ExitCode.Ok);

        Assert.Equal("eu-3", Setting("eu.3", "Silo"));
        await RefusesAsync("--datacenter eu-3=10.0.3.1 --join ticket", ExitCode.Usage, "A silo already has the name eu-3");
    }

    [Fact]
    public async Task Output_HasTheAddressesOfTheFronts() =>
        Assert.Contains("S3 at https://10.0.2.1:9000", (await RunAsync($"{Two} --s3-port 9000")).Ends(ExitCode.Ok).Output, StringComparison.Ordinal);

    [Fact]
    public async Task FailedWrite_RemovesTheFilesBeforeIt()
    {
        await File.WriteAllTextAsync(_folder.Child("dc2"), "This file is in the way of a folder.");

        await RefusesAsync(Two, ExitCode.Failed, "dc2");
    }

    [Fact]
    public async Task SavedServer_IsRefused_IfAnyMemberIsMissing()
    {
        const string Saved = "authority/dc1.server.json";
        (await RunAsync(Two)).Ends(ExitCode.Ok);
        var complete = JsonNode.Parse(Read(Saved))!.AsObject();
        foreach (var (name, _) in complete)
        {
            var damaged = complete.DeepClone().AsObject();
            damaged.Remove(name);
            await File.WriteAllTextAsync(_folder.Child(Saved), damaged.ToJsonString());

            await RefusesAsync("--datacenter dc3=10.0.3.1 --join ticket", ExitCode.Usage, "dc1.server.json is damaged");
        }
    }

    private async Task RefusesAsync(string arguments, ExitCode exit, string message)
    {
        var before = Snapshot();
        Assert.Contains(message, (await RunAsync(arguments)).Ends(exit).Errors, StringComparison.Ordinal);
        Assert.Equal(before, Snapshot());
    }

    private Task<CliResult> RunAsync(string arguments, string child = "") => new Ostore(new Uri("https://127.0.0.1:1"))
        .RunAsync(["init", Path.Combine(_folder.Path, child), .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

    private string Read(string name) => File.ReadAllText(_folder.Child(name));

    private string Setting(string server, string name)
    {
        var value = JsonNode.Parse(Read($"{server}/settings.json"))!["OrleansStore"]![name]!;
        return value is JsonArray entries ? string.Join(',', entries) : value.ToString();
    }

    private HashSet<(string Path, string Text)> Snapshot() =>
        [.. Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Select(static path => (path, File.ReadAllText(path)))];
}
