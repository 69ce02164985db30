using System.Text.RegularExpressions;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore edit</c> against a real store, with shell commands as editors.</summary>
[Trait("Category", "Integration")]
public sealed partial class EditTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private readonly Ostore _ostore = new(real.Addresses);
    private readonly string _key = $"edit/{Guid.NewGuid():N} $(x)";

    [LinuxFact]
    public async Task Edit_KeepsTheContentTypeAndTheExpiry()
    {
        (await _ostore.RunAsync("put", _key, """{"a": 1}""", "--content-type", "application/json", "--ttl", "1h")).Ends(ExitCode.Ok);
        var before = (await _ostore.RunAsync("get", _key, "--output", "json")).Json;

        Assert.StartsWith("replaced", (await EditAsync("sed -i s/1/2/")).Ends(ExitCode.Ok).Output);

        var after = (await _ostore.RunAsync("get", _key, "--output", "json")).Json;
        Assert.Equal("""{"a": 2}""", await GetAsync());
        Assert.All((string[])["contentType", "expires"], name => Assert.Equal(before.GetProperty(name).GetString(), after.GetProperty(name).GetString()));
    }

    [LinuxTheory]
    [InlineData(null, @"new\n", "new")]
    [InlineData("5", @"6\r\n", "6")]
    [InlineData("a\n", @"b\n", "b\n")]
    [InlineData("{}", @"\357\273\277{""a"":1}", """{"a":1}""")]
    [InlineData("{}", @"\377\376[\000]\000", "[]")]
    [InlineData("{/* c */}", @"{""a"":1,}", """{"a":1,}""")]
    [InlineData("kept", "", "kept")]
    public async Task Edit_StoresTheText_WithoutWhatEditorsAdd(string? original, string saved, string expected)
    {
        await (original is null ? Task.CompletedTask : _ostore.RunAsync("put", _key, original));

        (await EditAsync($"printf '{saved}' >")).Ends(ExitCode.Ok);

        Assert.Equal(expected, await GetAsync());
    }

    [LinuxTheory]
    [InlineData(@"printf '{\n""a"": 2,}' >", 2, "Line 2")]
    [InlineData(@"printf '{""a"": 2, ""a"": 3}' >", 2, "not valid JSON")]
    [InlineData(@"printf '{""a"": ""\344""}' >", 2, "UTF-8")]
    [InlineData("""echo 2 >"$1"; false""", 1, "exited with 1")]
    public async Task RefusedText_StaysInAFile_AndChangesNothing(string editor, int exit, string reason)
    {
        await _ostore.RunAsync("put", _key, """{"a": 1}""");

        var result = (await EditAsync(editor)).Ends((ExitCode)exit);

        Assert.Contains(reason, result.Errors);
        Assert.Equal("""{"a": 1}""", await GetAsync());
        Assert.NotEqual("""{"a": 1}""", TakeKeptText(result));
    }

    [LinuxFact]
    public async Task Edit_DoesNotOverwriteAChange_ThatCameMeanwhile()
    {
        using var folder = new TestFolder();
        var (opened, changed) = (Path.Combine(folder.Path, "opened"), Path.Combine(folder.Path, "changed"));
        await _ostore.RunAsync("put", _key, "old");
        var editing = EditAsync($"touch '{opened}'; until [ -e '{changed}' ] || [ ! -e '{opened}' ]; do sleep 0.02; done; printf mine >");
        await Until.TrueAsync("the editor is open", () => File.Exists(opened));

        await _ostore.RunAsync("put", _key, "theirs");
        await File.WriteAllTextAsync(changed, "");

        Assert.Equal("mine", TakeKeptText((await editing).Ends(ExitCode.PreconditionFailed)));
        Assert.Equal("theirs", await GetAsync());
    }

    [LinuxFact]
    public async Task Edit_WritesNothing_WhenTheTextIsUnchangedOrBinary()
    {
        Assert.Contains("Nothing was changed", (await EditAsync("true")).Ends(ExitCode.Ok).Errors);
        Assert.DoesNotContain("Your text", (await EditAsync("exit 127;")).Ends(ExitCode.Failed).Errors);
        (await _ostore.RunAsync("get", _key)).Ends(ExitCode.NotFound);

        await _ostore.RunAsync([0, 255], default, "put", _key, "-");
        Assert.Contains("not UTF-8 text", (await EditAsync("true")).Ends(ExitCode.Usage).Errors);
    }

    private static string TakeKeptText(CliResult result)
    {
        var path = KeptFile().Match(result.Errors).Groups[1].Value;
        var text = File.ReadAllText(path);
        File.Delete(path);
        Directory.Delete(Path.GetDirectoryName(path)!);
        return text;
    }

    [GeneratedRegex(@"Your text is in (\S+)\. ")]
    private static partial Regex KeptFile();

    private Task<CliResult> EditAsync(string editor) => new Ostore(real.Addresses) { Variables = { ["EDITOR"] = editor } }.RunAsync("edit", _key);

    private async Task<string> GetAsync() => (await _ostore.RunAsync("get", _key)).Ends(ExitCode.Ok).Output;
}
