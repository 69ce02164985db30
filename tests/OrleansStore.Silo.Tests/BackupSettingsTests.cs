namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class BackupSettingsTests
{
    [Fact]
    public void Targets_ReachBothEngines()
    {
        const string Flags = "--backup-target near=file:backups,far=s3://bucket/a/b/ --backup-s3-endpoint http://127.0.0.1:9000 --backup-hold 1s";

        var embedded = Reading.Settings($"{Reading.One} {Flags}").Datacenters[0].Engine().Backup;
        var orleans = Reading.Settings(Flags).Datacenters[2].Orleans().Store.Backup;

        Assert.All([embedded, orleans], backup => Assert.Equal(
            ($"file:{Path.GetFullPath("backups")}", "s3://bucket/a/b", TimeSpan.FromSeconds(1)),
            (backup.Targets["near"].Location, backup.Targets["far"].Location, backup.Hold)));
    }

    [Theory]
    [InlineData("--backup-target backups", "NAME=file:DIR")]
    [InlineData("--backup-target a=backups", "NAME=file:DIR")]
    [InlineData("--backup-target a=file:", "NAME=file:DIR")]
    [InlineData("--backup-target a=s3://id:hunter2@bucket", "NAME=s3://BUCKET/PREFIX")]
    [InlineData("--backup-target a=s3://bucket//x", "NAME=s3://BUCKET/PREFIX")]
    [InlineData("--backup-target a=file:x,a=file:y", "names a twice")]
    [InlineData("--backup-target a/b=file:x", "The name of the backup target")]
    [InlineData("--backup-target a=file:not/mounted", "Create it, or mount its volume")]
    [InlineData("--backup-s3-endpoint http://127.0.0.1:9000", "needs --backup-target")]
    [InlineData("--backup-key-file hunter2", "does not exist")]
    [InlineData("--backup-hold 10s", "from 100ms to 5s")]
    [InlineData("--backup-target a=file:x --encryption-key-file k", "its backups must be encrypted too")]
    public void Mistake_IsReported_WithoutASecret(string arguments, string expected)
    {
        var complaint = Reading.Complaint(arguments);

        Assert.Contains(expected, complaint, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", complaint, StringComparison.Ordinal);
    }
}
