using System.Collections;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class SettingsFileTests
{
    [Theory, InlineData("ssd", 1), InlineData("state", 0), InlineData("{config}/data", 0)]
    public void DataFolder_ThatAVariableOverrides_IsNamedInAWarning(string folder, int warnings)
    {
        var reading = Reading.Of("", new Hashtable { ["ORLEANSSTORE__DATA"] = "state" }, $$"""{ "OrleansStore": { "Data": "{{folder}}" } }""");

        Assert.Equal("state", Path.GetFileName(reading.Settings!.DataDirectory));
        Assert.Equal(warnings, reading.Warnings.Count);
        Assert.All(reading.Warnings, warning => Assert.Contains($"Data {folder} has no effect", warning, StringComparison.Ordinal));
    }

    [Fact]
    public void SyntaxError_CountsLinesFromOne() => Assert.Contains("line 2:", Reading.Complaint("", json: "{\n?"), StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"orleansstore": {"access": "on"}}""", "Access", "on")]
    [InlineData("""{"OrleansStore": {"Data": "d"}, "ORLEANSSTORE": {"Access": "on"}, "Logging": {"LogLevel": {}}}""", "Access", "on")]
    [InlineData("""{"OrleansStore": {"Blocks": ["a", "b"]}}""", "Blocks", "a,b")]
    [InlineData("""{"OrleansStore": {"CorsOrigins": []}}""", "CorsOrigins", null)]
    [InlineData("""{"OrleansStore": {"BackupTarget": {"main": "file:b"}}}""", "BackupTarget", "main=file:b")]
    [InlineData("""{"OrleansStore": {"Remotes": {"dc2": ["a:1", "b:1"], "dc3": "c:1"}}}""", "Remotes", "dc2=a:1,dc2=b:1,dc3=c:1")]
    public void NaturalForms_AreObeyed(string json, string name, string? text)
    {
        var raw = Read(json);

        Assert.Empty(raw.Errors.Concat(raw.Warnings));
        Assert.Equal(text, raw.Find(SettingDefinitions.All.Single(each => each.Name == name))?.Text);
    }

    [Theory]
    [InlineData("{}", "has no effect")]
    [InlineData("""{"Access": "on"}""", "Access has no effect")]
    [InlineData("""{"OrleansStore:Access": "on"}""", "has no effect")]
    [InlineData("""{"OrleansStore": {}, "OrleanStore": {"Access": "on"}}""", "OrleanStore has no effect")]
    [InlineData("""{"OrleansStore": {"Blocks": ["a,b"]}}""", "contains a comma")]
    [InlineData("""{"OrleansStore": {"Access": "off", "access": "on"}}""", "more than once")]
    [InlineData("""{"OrleansStore": {"Access": "off"}, "OrleansStore": {"Access": "on"}}""", "more than once")]
    [InlineData("""{"OrleansStore": {"Data": "d"}, "Access": "on"}""", "Access has no effect")]
    public void UnusableFile_EndsTheStart(string json, string error) => Assert.Contains(error, Assert.Single(Read(json).Errors), StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"Agent": {"Datacenter": "west"}}""", 0, 1)]
    [InlineData("""{"OrleanStore": {"Access": "on"}}""", 1, 0)]
    public void DefaultFile_MayHaveSectionsOfOtherPrograms(string json, int errors, int warnings)
    {
        var (path, raw) = (Path.GetTempFileName(), new RawSettings());
        File.WriteAllText(path, json);
        SettingsFile.Read(path, raw);
        File.Delete(path);

        Assert.Equal((errors, warnings), (raw.Errors.Count, raw.Warnings.Count));
    }

    [Fact]
    public void VariableInTwoSpellings_EndsTheStart() => Assert.Contains(
        "different values",
        Reading.Complaint("", new Hashtable { ["ORLEANSSTORE__ACCESS"] = "off", ["OrleansStore__Access"] = "on" }),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("--config missing.json", true)]
    [InlineData("--backup-key-file missing.key", true)]
    [InlineData("--http-require-client-certificate", false)]
    public void OnlyAMissingFile_IsWorthARestart(string arguments, bool lacksFile) =>
        Assert.True(Reading.Of(arguments) is { Settings: null } reading && reading.LacksFile == lacksFile);

    private static RawSettings Read(string json)
    {
        var (path, raw) = (Path.GetTempFileName(), new RawSettings());
        File.WriteAllText(path, json);
        SettingsFile.Read(new SettingValue(path, "--config"), raw);
        File.Delete(path);
        return raw;
    }
}
