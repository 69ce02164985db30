using System.CommandLine;
using System.Text.RegularExpressions;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>Arguments, help, version and completion; nothing here reaches a store.</summary>
[Trait("Category", "Unit")]
public sealed class UsageTests
{
    private static readonly Ostore Nowhere = new(new Uri("http://127.0.0.1:1"));

    public static TheoryData<string> Commands => new(Below(CreateRoot()).Select(NameOf));

    [Theory]
    [InlineData("no command or option 'puut'. Did you mean put?", "puut", "a")]
    [InlineData("Did you mean --keys-only?", "scan", "--key-only")]
    [InlineData("either a key or --prefix", "get", "a", "--prefix", "b")]
    [InlineData("cannot be combined with a key", "del", "a", "--prefix", "b")]
    [InlineData("every key", "del", "--prefix", "")]
    [InlineData("only be used with --prefix", "del", "a", "--yes")]
    [InlineData("prefix is given twice", "scan", "a", "--prefix", "b")]
    [InlineData("'Name: value'", "get", "a", "--header", "x")]
    [InlineData("--key can only be used with --cert", "get", "a", "--key", "x")]
    [InlineData("--token and --user both", "get", "a", "--token", "t", "--user", "a:b")]
    [InlineData("--token has no effect together with", "get", "a", "--token", "t", "--header", "Authorization: Basic x")]
    [InlineData("token in --token is empty", "get", "a", "--token", "")]
    [InlineData("`ostore access user` needs a command", "access", "user")]
    [InlineData("--ttl can only be used after `ostore access token create`", "access", "token", "list", "--ttl", "1h")]
    [InlineData("No right is given", "access", "grant", "a")]
    [InlineData("not a pattern. Use 'app/'", "access", "role", "create", "a", "--read", "app/*")]
    [InlineData("--right is 'read'", "access", "grant", "a", "--right", "read")]
    [InlineData("name of a user or role", "access", "user", "delete", "a/b")]
    [InlineData("not the token itself", "access", "token", "delete", "ost_abc")]
    [InlineData("either --openid or --certificate", "access", "credential", "create", "a")]
    [InlineData("with a key or prefix", "access", "can", "read")]
    [InlineData("mode is 'yes'", "access", "mode", "yes")]
    [InlineData("--reads has no effect", "verify", "--reads", "local", "--endpoints", "http://127.0.0.1:1")]
    [InlineData("--secure has no effect", "verify", "--secure", "--endpoints", "http://127.0.0.1:1")]
    [InlineData("file is missing", "import")]
    [InlineData("with --provider", "import", "--from-adonet", "Host=127.0.0.1;Port=1;Database=d;Username=u")]
    [InlineData("combined with a file", "import", "a", "--from-adonet", "Host=127.0.0.1;Port=1;Database=d;Username=u", "--provider", "p")]
    [InlineData("combined with --if-absent", "import", "--if-absent", "--from-adonet", "Host=127.0.0.1;Port=1;Database=d;Username=u", "--provider", "p")]
    [InlineData("connection string is invalid", "import", "--from-adonet", "Host=127.0.0.1;Hots=a", "--provider", "p")]
    [InlineData("only to --from-adonet", "import", "a", "--service", "s")]
    [InlineData("key is missing", "get")]
    [InlineData("'--nothing'", "get", "a", "--nothing")]
    [InlineData("value is missing", "put", "a")]
    [InlineData("value is given twice", "put", "a", "b", "--file", "c")]
    [InlineData("%25", "get", "100%")]
    [InlineData("at least one byte", "get", "")]
    [InlineData("1024", "get", "--key-base64", LongKey)]
    [InlineData("not base64", "get", "?", "--key-base64")]
    [InlineData("only one of", "put", "a", "b", "--if-absent", "--if-exists")]
    [InlineData("only one of", "del", "a", "--if-revision", "1", "--if-exists")]
    [InlineData("only one of", "scan", "--values", "--keys-only")]
    [InlineData("--timeout is '61s'", "get", "a", "--timeout", "61s")]
    [InlineData("--timeout is 'soon'", "get", "a", "--timeout", "soon")]
    [InlineData("--output is 'xml'", "get", "a", "--output", "xml")]
    [InlineData("'nowhere' in --endpoints", "get", "a", "--endpoints", "nowhere")]
    [InlineData("contains no address", "get", "a", "--endpoints", ",")]
    [InlineData("there twice", "get", "a", "--endpoints", "http://a:1,http://a:1")]
    [InlineData("namespace", "get", "a", "--namespace", "a/b")]
    [InlineData("idempotency key", "put", "a", "b", "--idempotency-key", "k:x")]
    [InlineData("64", "put", "a", "b", "--idempotency-key", LongId)]
    [InlineData("--limit is '0'", "scan", "--limit", "0")]
    [InlineData("--prefix has", "scan", "--key-base64", "--prefix", LongKey)]
    [InlineData("transaction is missing", "txn")]
    [InlineData("transaction is given twice", "txn", "file", "--delete", "a")]
    [InlineData("KEY=TEXT", "txn", "--put", "a")]
    [InlineData("not a revision", "txn", "--if-revision", "a=b")]
    [InlineData("mix is 'much'", "bench", "much")]
    [InlineData("--ratio is 2", "bench", "mixed", "--ratio", "2")]
    [InlineData("without a caller", "bench", "put", "--callers", "1", "--connections", "2")]
    [InlineData("--keys is '-1'", "bench", "put", "--keys", "-1")]
    [InlineData("byte 0", "bench", "put", "--prefix", "%00")]
    [InlineData("shell is 'fish'", "completion", "fish")]
    [InlineData("not a request id", "outcome", "a", "s:0193a0b1c2d3e4f5a6b7c8d9e0f10213")]
    [InlineData("No database is given", "schema", "status")]
    [InlineData("no command or option 'drop'. Commands: apply status.", "schema", "drop", "--postgres", "Host=a;Database=b")]
    [InlineData("`ostore upgrade` needs a command. Commands: status finalize.", "upgrade")]
    [InlineData("Did you mean drain?", "datacenter", "drian", "dc1")]
    [InlineData("--weight can only be used after `ostore datacenter add`, `ostore datacenter set`.", "datacenter", "drain", "dc1", "--weight", "2")]
    [InlineData("must specify a database", "schema", "apply", "--postgres", "Host=a")]
    [InlineData("must be used together", "schema", "apply", "--postgres", "Host=a;Database=b_{datacenter}")]
    [InlineData("must be used together", "schema", "apply", "--postgres", "Host=a;Database=b", "--datacenters", "dc1")]
    public async Task Command_EndsWith2AndSaysWhy_WhenArgumentsMakeNoSense(string part, params string[] arguments)
    {
        var refused = (await Nowhere.RunAsync(arguments)).Ends(ExitCode.Usage);

        Assert.Empty(refused.Bytes);
        Assert.Contains(part, refused.Errors, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Errors_AreJson_WhenItIsAskedFor()
    {
        var refused = (await Nowhere.RunAsync("scan", "--limit", "0", "--output", "json")).Ends(ExitCode.Usage);

        using var error = System.Text.Json.JsonDocument.Parse(refused.Errors);
        Assert.Equal("usage", error.RootElement.GetProperty("code").GetString());
        Assert.Contains("--limit is '0'", error.RootElement.GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.Equal("Try: ostore scan --help", error.RootElement.GetProperty("hint").GetString());
    }

    [Theory, MemberData(nameof(Commands))]
    public async Task Help_HasExamples_AndEachParses(string name) => Assert.All(
        ParseExamples((await Nowhere.RunAsync([.. name.Split(' '), "--help"])).Ends(ExitCode.Ok)), command => Assert.StartsWith($"{name} ", $"{command} "));

    [Fact]
    public void EveryCommand_HasAOneLineDescription() => Assert.All(
        Below(CreateRoot()), command => Assert.Matches("^[A-Z].{15,100}\\.$", command.Description));

    [Theory]
    [InlineData("datacenter add", "--address --weight --region --instead-of --dry-run")]
    [InlineData("datacenter drain", "--dry-run")]
    [InlineData("datacenter", "")]
    [InlineData("keyspace delete", "--force --destroy-locked-files --yes")]
    [InlineData("lease keep-alive", "--once")]
    [InlineData("schema status", "--postgres --datacenters")]
    public async Task Help_ShowsOnlyTheOptionsOfTheSubcommand(string command, string options)
    {
        var help = (await Nowhere.RunAsync([.. command.Split(' '), "--help"])).Ends(ExitCode.Ok).Output;

        var shown = Regex.Matches(help, "^  (?:-[a-z], )?(--[a-z-]+)", RegexOptions.Multiline).Select(match => match.Groups[1].Value);
        Assert.Equal(options, string.Join(' ', shown.Except(CreateRoot().Options.Select(option => option.Name))));
    }

    [Fact]
    public async Task Details_AreOnlyInTheHelpOfTheCommand()
    {
        Assert.Contains("Exits with 0 if it is safe", (await Nowhere.RunAsync("datacenter", "ok-to-stop", "--help")).Output);
        Assert.DoesNotContain("Exits with 0 if it is safe", (await Nowhere.RunAsync("datacenter", "--help")).Output);
    }

    [Fact]
    public async Task Help_HasExamplesOfSeveralCommands_WhereNoneIsNamed() =>
        Assert.InRange(ParseExamples((await Nowhere.RunAsync("--help")).Ends(ExitCode.Ok)).Distinct().Count(), 3, 5);

    [Fact]
    public async Task Help_NamesEveryCommand()
    {
        var help = (await Nowhere.RunAsync("--help")).Ends(ExitCode.Ok).Output;

        Assert.All(["put", "get", "del", "scan", "txn", "outcome", "status", "bench", "verify", "export", "import", "schema", "completion"], name =>
            Assert.Matches($"\n  (\\w+, )*{name}[ ,]", help));
        Assert.All(["--endpoints", "OSTORE_ENDPOINTS", "--output", "--timeout", "--namespace"], option => Assert.Contains(option, help));
    }

    [Theory]
    [InlineData("Usage:")]
    [InlineData("Usage:", "-h")]
    [InlineData("Usage:", "help")]
    [InlineData("ostore put", "help", "put")]
    [InlineData("ostore put", "put", "-h")]
    [InlineData("--instead-of <NAME>", "datacenter", "add", "-h")]
    [InlineData("--issue-token", "access", "user", "create", "-h")]
    [InlineData("--instead-of <NAME>", "help", "datacenter", "add")]
    public async Task Help_IsWhatPeopleTypeForIt(string part, params string[] arguments) =>
        Assert.Contains(part, (await new Ostore().RunAsync(arguments)).Ends(ExitCode.Ok).Output);

    [Fact]
    public async Task Version_IsACommand_Too() =>
        Assert.Equal(CliApplication.Version, (await new Ostore().RunAsync("version")).Ends(ExitCode.Ok).Output.Trim());

    [Fact]
    public async Task Version_IsThatOfTheTool() => Assert.Equal(CliApplication.Version, (await Nowhere.RunAsync("--version")).Ends(ExitCode.Ok).Output.Trim());

    [Theory]
    [InlineData("bash", "complete ")]
    [InlineData("zsh", "compdef ")]
    [InlineData("pwsh", "Register-ArgumentCompleter")]
    public async Task Completion_PrintsAScript(string shell, string part)
    {
        var script = (await Nowhere.RunAsync("completion", shell)).Ends(ExitCode.Ok).Output;

        Assert.Contains(part, script);
        Assert.Contains("[suggest:", script);
    }

    [Fact]
    public async Task Completion_SuggestsACommand() => Assert.Contains("status", (await Nowhere.RunAsync("[suggest:4]", "stat")).Ends(ExitCode.Ok).Lines);

    [Theory]
    [InlineData("get k --outp", "--output")]
    [InlineData("bench ", "cas")]
    [InlineData("datacenter ", "ok-to-stop")]
    [InlineData("datacenter add dc4 --inst", "--instead-of")]
    [InlineData("datacenter --weight 2 ", "add")]
    [InlineData("keyspace create a --endp", "--endpoints")]
    [InlineData("lease k", "keep-alive")]
    [InlineData("bench put --distribution ", "zipf")]
    [InlineData("put k v --output ", "json")]
    public void Suggestions_AreWhatCanBeTyped(string line, string expected)
    {
        var found = CreateRoot().Parse(line).GetCompletions(line.Length).Select(item => item.Label).ToList();

        Assert.Contains(expected, found);
        Assert.DoesNotContain("Zipf", found);
    }

    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("2.5s", 2500)]
    [InlineData("3", 3000)]
    [InlineData("1m", 60_000)]
    public void Duration_IsReadInItsUnit(string text, int milliseconds)
    {
        Assert.True(DurationOption.TryParse(text, out var time));
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), time);
        Assert.False(DurationOption.TryParse("-" + text, out _));
    }

    // 1,368 characters of base64 are 1,026 bytes.
    private const string LongKey =
        Long256 + Long256 + Long256 + Long256 + Long256 + Long64 + "AAAAAAAAAAAAAAAAAAAAAAAA";
    private const string Long256 = Long64 + Long64 + Long64 + Long64;
    private const string Long64 = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    private const string LongId = Long64 + "A";

    /// <summary>Parses the examples of a help; returns the names of their commands.</summary>
    private static List<string> ParseExamples(CliResult help)
    {
        var examples = help.Lines.SkipWhile(line => line != "Examples:").Skip(1).Select(line => line.Trim()).ToList();
        Assert.NotEmpty(examples);
        return examples.ConvertAll(example =>
        {
            // A pipe or a redirection ends what the tool gets.
            var words = ShellWords.Of(example).TakeWhile(word => word is not (">" or ">>" or "<" or "|")).ToArray();
            Assert.Equal("ostore", words[0]);
            var parsed = CreateRoot().Parse(words[1..]);
            Assert.True(parsed.Errors.Count == 0, $"{example}: {string.Join(' ', parsed.Errors)}");
            return NameOf(parsed.CommandResult.Command);
        });
    }

    private static IEnumerable<Command> Below(Command command) => command.Subcommands.SelectMany(inner => Below(inner).Prepend(inner));

    private static string NameOf(Command command) => Cli.Commands.DocumentedCommand.PathOf(command)["ostore ".Length..];

    private static RootCommand CreateRoot() => CliApplication.CreateRoot(new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null });
}
