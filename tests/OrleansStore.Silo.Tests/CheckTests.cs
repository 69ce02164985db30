using OrleansStore.Silo.Hosting;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Tests;

/// <summary><c>--check</c>, and paths that are relative to the settings file.</summary>
[Trait("Category", "Unit")]
public sealed class CheckTests
{
    [Fact]
    public void Report_NamesTheSourceThatWins()
    {
        const string Json = """{ "OrleansStore": { "Buckets": 2, "Primary": "dc1", "HttpPort": 8001 } }""";

        var report = Reading.Of("--check --buckets 8", new() { ["ORLEANSSTORE__PRIMARY"] = "dc2" }, Json).Report;

        Assert.Matches(@"--buckets +8  \(from the command line\)", report);
        Assert.Matches(@"--primary +dc2  \(from ORLEANSSTORE__PRIMARY\)", report);
        Assert.Matches(@"--http-port +8001  \(from .*appsettings.json\)", report);
        Assert.Matches(@"dc3 on the orleans engine:\s+HTTP +127.0.0.1:8003", report);
        Assert.Null(Reading.Of("--buckets 8").Report);
        Assert.Null(Reading.Of("--check --buckets 7").Report);
    }

    [Theory]
    [InlineData("--storage postgres --postgres Host=127.0.0.1;Database={datacenter};Password=swordfish")]
    [InlineData("--s3 127.0.0.1:9000 --s3-key application:swordfish-swordfish")]
    [InlineData("--encryption-key-command swordfish")]
    public void Report_HidesSecrets(string arguments)
    {
        var report = Reading.Of($"{arguments} --check").Report;

        Assert.Contains("(hidden)", report, StringComparison.Ordinal);
        Assert.DoesNotContain("swordfish", report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--http-certificate missing.pem --http-key missing.key")]
    [InlineData("--peer-certificate missing.pem --peer-key missing.key --peer-authority missing-ca.pem")]
    [InlineData("--encryption-key-file missing.key")]
    public async Task Check_FailsAsAStartWould_IfAFileIsMissing(string arguments)
    {
        var failure = await CredentialCheck.FindFailureAsync(Reading.Settings(arguments), TimeProvider.System);

        Assert.Equal(ExitCode.Failed, failure?.Code);
        Assert.Contains("missing", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Placeholder_IsTheFolderOfTheFile_InPathsOnly()
    {
        using var folder = new TestFolder();
        var file = folder.Child("settings.json");
        File.WriteAllText(file, """
            { "OrleansStore": { "Data": "{config}/data", "Blocks": ["{config}/{datacenter}"], "AuditLog": "audit", "EncryptionKeyCommand": "cat ${config}" } }
            """);

        var store = SettingsReader.Read(["--config", file], new Dictionary<string, string>(), folder.Child("none")).Settings!.Datacenters[0].Orleans().Store;

        Assert.Equal(($"{folder.Path}/data", $"{folder.Path}/{{datacenter}}"), (store.DataDirectory, store.Blocks.Directories.Single()));
        Assert.Equal(("audit", "cat ${config}"), (store.Access.AuditLogFile, store.Encryption.KeyCommand));
    }
}
