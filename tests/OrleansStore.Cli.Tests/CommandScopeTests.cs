using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Tests.Support;
using Treatment = OrleansStore.Cli.Commands.CommandScope.Treatment;

namespace OrleansStore.Cli.Tests;

/// <summary>Every command keeps to a selected keyspace or namespace, or refuses it.</summary>
[Trait("Category", "Integration")]
public sealed class CommandScopeTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    private const string Selected = "selected";

    // These keep to the selection without naming it in their first request. The other tests of this class and their own tests check them.
    private static readonly string[] Indirect =
        ["status", "top", "keyspace list", "access can", "verify", "mirror", "lease", "restore", "backup export", "export", "import"];

    // The examples of these need a terminal, an input or a local file.
    private static readonly Dictionary<string, string> Lines = new()
    {
        ["file put"] = "file put - a",
        ["file get"] = "file get a -",
        ["file append"] = "file append - a",
        ["txn"] = "txn --put a=b",
        ["bench"] = "bench put --duration 1s --warm-up 0s --driver client",
    };

    private static readonly RootCommand Root = CliApplication.CreateRoot(new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null });

    public static TheoryData<string> Commands => new(Below(Root).Select(NameOf));

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Command_SendsTheSelection_OrRefusesItWithoutARequest(string name)
    {
        var command = Below(Root).Single(each => NameOf(each) == name);
        var scope = CommandScope.Of(command);
        (string? Option, Treatment Treatment)[] selections = [("--keyspace", scope.Keyspace), (null, scope.Variable), ("--namespace", scope.Namespace)];
        foreach (var (option, treatment) in selections.Where(static each => each.Treatment != Treatment.Unrelated))
        {
            if (treatment == Treatment.Honoured && Indirect.Any(each => $"{name} ".StartsWith($"{each} ", StringComparison.Ordinal)))
            {
                continue;
            }

            await using var server = new ScriptedServer(static _ => ScriptedReply.Of(403, """{"code":"forbidden","detail":"No."}"""));
            var ostore = new Ostore(server.Address) { IsPiped = true };
            ostore.Variables["OSTORE_KEYSPACE"] = option is null ? Selected : "";
            ostore.Variables["EDITOR"] = "true";

            string[] selection = option is null ? [] : [option, Selected];
            var result = await ostore.RunAsync("x"u8.ToArray(), CancellationToken.None, ["--timeout", "60s", .. selection, .. LineOf(command)]);

            if (treatment == Treatment.Honoured)
            {
                Assert.True(server.Requests.Any(NamesSelection), $"{option ?? "The variable"} was not sent. {result.Errors}");
            }
            else
            {
                Assert.Contains(option ?? "OSTORE_KEYSPACE", result.Ends(ExitCode.Usage).Errors);
                Assert.Empty(server.Requests);
            }
        }
    }

    [Fact]
    public void OnlyCommandsThatTakeNothingAway_AcceptAnOptionThatDoesNotApply()
    {
        var accepting = Below(Root).Where(command => CommandScope.Of(command) is { Keyspace: Treatment.Unrelated } or { Namespace: Treatment.Unrelated });

        Assert.Equal(
            ["add", "apply", "certificates", "completion", "init", "list", "new-key", "ok-to-stop", "root-token", "status", "whoami"],
            accepting.Select(static command => command.Name).Distinct().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("restore --abort")]
    [InlineData("restore 1 --replace")]
    [InlineData("backup create")]
    [InlineData("backup prune")]
    public async Task CommandForAllKeyspaces_RefusesTheVariable(string line)
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Put(1));
        var ostore = new Ostore(server.Address) { Variables = { ["OSTORE_KEYSPACE"] = Selected } };

        Assert.Contains("OSTORE_KEYSPACE", (await ostore.RunAsync(line.Split(' '))).Ends(ExitCode.Usage).Errors);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("keyspace list")]
    [InlineData("top")]
    public async Task List_ShowsOnlyTheSelectedKeyspace(string line)
    {
        var ostore = new Ostore(real.Addresses);
        (await ostore.RunAsync("keyspace", "create", Selected, "--buckets", "1")).Ends(ExitCode.Ok);
        await Until.TrueAsync("the whole list has the keyspace default", async () =>
        {
            (await ostore.RunAsync("put", "a", "b")).Ends(ExitCode.Ok);
            return (await ostore.RunAsync(line.Split(' '))).Lines.Any(IsOfDefault);
        });

        Assert.DoesNotContain((await ostore.RunAsync([.. line.Split(' '), "--keyspace", Selected])).Ends(ExitCode.Ok).Lines, IsOfDefault);

        static bool IsOfDefault(string row) => row.StartsWith("default", StringComparison.Ordinal);
    }

    private static bool NamesSelection(ScriptedRequest request) =>
        $"{request.Target} {System.Text.Encoding.UTF8.GetString(request.Body)}".Contains(Selected, StringComparison.Ordinal);

    /// <summary>Returns the first example of a command, without the rest of its pipeline and without a keyspace of its own.</summary>
    private static IEnumerable<string> LineOf(CliCommand command)
    {
        var line = Lines.GetValueOrDefault(NameOf(command)) ?? command.Examples.First().Split("ostore ", 2)[1];
        var words = ShellWords.Of(line).TakeWhile(static word => word is not ("|" or "<" or ">" or ">>")).ToList();
        return words.Where((word, at) => word != "--keyspace" && (at == 0 || words[at - 1] != "--keyspace"));
    }

    private static IEnumerable<CliCommand> Below(Command command) => command is CliCommand leaf ? [leaf] : command.Subcommands.SelectMany(Below);

    private static string NameOf(Command command) => DocumentedCommand.PathOf(command)["ostore ".Length..];
}
