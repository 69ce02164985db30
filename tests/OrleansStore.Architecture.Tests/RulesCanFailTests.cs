namespace OrleansStore.Architecture.Tests;

/// <summary>Shows each rule something bad, and beside it something good that is close to it.</summary>
[Trait("Category", "Unit")]
public sealed class RulesCanFailTests
{
    [Fact]
    public void DependencyRule_RefusesReferenceUpwards()
    {
        Assert.Equal(
            ["src/OrleansStore.Buckets/OrleansStore.Buckets.csproj: OrleansStore.Buckets -> OrleansStore.Router is not allowed"],
            DependencyRule.CheckProjects([Project("Buckets", "Router"), Project("Router", "Abstractions")]));
        Assert.Empty(DependencyRule.CheckProjects([Project("Router", "Buckets"), Project("Buckets", "Abstractions"), Project("Abstractions")]));
    }

    [Fact]
    public void DependencyRule_RefusesEnginesAndFacadesThatKnowEachOther()
    {
        Assert.Single(DependencyRule.CheckProjects([Project("Http", "Embedded"), Project("Embedded", "Router"), Project("Router")]));
        Assert.Single(DependencyRule.CheckProjects([Project("Embedded", "Grains"), Project("Grains", "Router"), Project("Router")]));
        Assert.Single(DependencyRule.CheckProjects([Project("Storage", "Buckets"), Project("Buckets")]));
    }

    [Fact]
    public void DependencyRule_RefusesWhatComesInThroughAnother_UnlessItIsKeptPrivate()
    {
        ProjectNode[] projects = [Project("Client", "Abstractions"), Project("Abstractions", "Consensus"), Project("Consensus")];

        var errors = DependencyRule.CheckProjects(projects).ToList();

        Assert.Contains(
            errors,
            error => error.EndsWith("OrleansStore.Client -> OrleansStore.Abstractions -> OrleansStore.Consensus is not allowed", StringComparison.Ordinal));
        projects[1] = projects[1] with { PrivateReferences = projects[1].References };
        Assert.DoesNotContain(DependencyRule.CheckProjects(projects), error => error.Contains("Client", StringComparison.Ordinal));
        projects[1] = projects[1] with { PrivateReferences = [] };
        projects[0] = projects[0] with { TakesTransitive = false };
        Assert.DoesNotContain(DependencyRule.CheckProjects(projects), error => error.Contains("Client", StringComparison.Ordinal));
    }

    // Storage brings Consensus with it: that cannot be helped, but the tool may not reference it itself.
    [Fact]
    public void DependencyRule_AllowsWhatAnAllowedProjectBrings_ButNoReferenceOfItsOwn()
    {
        Assert.Empty(DependencyRule.CheckProjects([Project("Cli", "Storage"), Project("Storage", "Consensus"), Project("Consensus")]));
        Assert.Single(DependencyRule.CheckProjects([Project("Cli", "Storage", "Consensus"), Project("Storage", "Consensus"), Project("Consensus")]));
        Assert.Empty(DependencyRule.CheckAssembly("OrleansStore.Cli", ["System.Runtime", "OrleansStore.Storage"]));
        Assert.Single(DependencyRule.CheckAssembly("OrleansStore.Cli", ["OrleansStore.Consensus"]));
    }

    [Fact]
    public void DependencyRule_RefusesProjectsItDoesNotKnow()
    {
        Assert.Contains("is not in the dependency table", Assert.Single(DependencyRule.CheckProjects([Project("Utils")])), StringComparison.Ordinal);
        Assert.Single(DependencyRule.CheckAssembly("OrleansStore.Utils", []));
        Assert.Single(DependencyRule.CheckAssembly("Utils", []));
    }

    [Fact]
    public void ProjectNode_ReadsReferencesAsMsBuildDoes()
    {
        var node = ProjectNode.Parse(new RepositoryFile("src/OrleansStore.Storage/OrleansStore.Storage.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><RootNamespace>Other</RootNamespace><DisableTransitiveProjectReferences>true</DisableTransitiveProjectReferences></PropertyGroup>
              <ItemGroup Condition="'$(Orleans)' == 'true'">
                <ProjectReference Include="..\OrleansStore.Consensus\OrleansStore.Consensus.csproj" />
                <ProjectReference Include="../OrleansStore.Placement/OrleansStore.Placement.csproj" PrivateAssets="all" />
                <ProjectReference Include="../OrleansStore.Abstractions/OrleansStore.Abstractions.csproj"><PrivateAssets>all</PrivateAssets></ProjectReference>
                <ProjectReference Include="../Generator/Generator.csproj" ReferenceOutputAssembly="false" />
              </ItemGroup>
            </Project>
            """));

        Assert.Equal(["OrleansStore.Consensus", "OrleansStore.Placement", "OrleansStore.Abstractions"], node.References);
        Assert.Equal(["OrleansStore.Placement", "OrleansStore.Abstractions"], node.PrivateReferences);
        Assert.False(node.TakesTransitive);
        Assert.Equal("Other", node.RootNamespace);
    }

    // A datacenter is no front: it creates the router.
    [Fact]
    public void FrontRule_ReportsAnAssemblyThatUsesTheRouterDirectly()
    {
        var projects = ProjectNode.ParseAll(Repository.Files.Where(file => file.IsIn("src/OrleansStore.Datacenters")));

        Assert.All(BuiltAssembly.Find(projects), assembly => Assert.Contains(FrontRule.Check(assembly.FilePath), error => error.Contains("uses StoreRouter")));
    }

    [Fact]
    public void BuiltAssembly_ReadsWhatTheCodeUses()
    {
        var assembly = BuiltAssembly.Read(typeof(RulesCanFailTests).Assembly.Location);

        Assert.Equal("OrleansStore.Architecture.Tests", assembly.Name);
        Assert.Contains("xunit.core", assembly.References);
        Assert.Contains("Xunit.FactAttribute", assembly.Types["xunit.core"]);
    }

    [Fact]
    public void IdTypesRule_RefusesOtherTypes_InPureProjectsOnly()
    {
        Assert.Equal(
            ["OrleansStore.Placement uses OrleansStore.StoreRecord, which is no id type"],
            IdTypesRule.Check("OrleansStore.Placement", ["OrleansStore.BucketId", "OrleansStore.StoreRecord"]));
        Assert.Empty(IdTypesRule.Check("OrleansStore.Buckets", ["OrleansStore.StoreRecord"]));
    }

    [Fact]
    public void ReadmeRule_RefusesSourceProjectWithout()
    {
        RepositoryFile[] files =
        [
            File("src/A/A.csproj"), File("src/B/B.csproj"), File("src/B/README.md"), File("tests/C/C.csproj"), File("src/A/Inner/README.md"),
            File("client/D/D.csproj"),
            File("client/samples/E/E.csproj"),
        ];

        Assert.Equal(["src/A has no README.md", "client/D has no README.md"], ProjectRules.CheckReadmes(files));
    }

    [Theory]
    [InlineData("[a](b.md) [c](https://example.org/x) [d](../src/A/) [e](#one-two)", 0)]
    [InlineData("[a](b.md#three)", 1)]
    [InlineData("[a](c.md)", 1)]
    [InlineData("[a](#two)", 1)]
    [InlineData("```\n[a](c.md)\n```", 0)]
    public void LinkRule_RefusesLinksThatLeadNowhere(string text, int errors) => Assert.Equal(
        errors, DocumentRules.CheckLinks([File("docs/a.md", $"## One, two\n{text}"), File("docs/b.md", "# Two"), File("src/A/A.cs")]).Count());

    [Fact]
    public void IndexRule_RefusesReadmeThatOmitsAnEntry()
    {
        RepositoryFile[] files =
        [
            File("src/README.md", "A, [A.B](A.B)"), File("src/A/A.csproj"), File("src/A/A.cs"), File("src/A.B/A.B.csproj"), File("src/run.sh"),
            File("src/.cache/a"), File("tests/C/C.csproj"),
        ];

        Assert.Equal(["src/README.md has no link to A", "src/README.md has no link to run.sh"], DocumentRules.CheckIndex(files, "src"));
        Assert.Equal("tests/README.md has no link to C", Assert.Single(DocumentRules.CheckIndex(files, "tests")));
    }

    [Fact]
    public void ReadmeRule_RefusesLongPages_AndLongLinesOfTheFirst()
    {
        var lines = string.Concat(Enumerable.Repeat("a\n", 101));
        Assert.Single(DocumentRules.CheckReadmes([File("README.md", lines)]));
        Assert.Single(DocumentRules.CheckReadmes([File("README.md", new string('a', 120))]));
        Assert.Single(DocumentRules.CheckReadmes([File("src/A/README.md", lines)]));
        Assert.Empty(DocumentRules.CheckReadmes([File("infra/docs/a.md", lines), File("src/A/README.md", new string('a', 120)), File("README.md", "a")]));
    }

    [Theory]
    [InlineData("README.md", "```sh\ndotnet test   # quick\n```", 1)]
    [InlineData("client/samples/README.md", "```\n# First\ndotnet run\n```", 1)]
    [InlineData("silo/PACKAGE.md", "```console\r\necho 'a' # b\r\n```", 1)]
    [InlineData("infra/docs/start/a.md", "  ```sh fragment\n  ls # a\n  ```", 1)]
    [InlineData("README.md", "# A\n```sh\necho 'a # b' \"c # d\" e#f $#\n```\n## B", 0)]
    [InlineData("README.md", "```csharp\n#nullable enable\n```\n## B", 0)]
    [InlineData("infra/docs/design/a.md", "```sh\nls # a\n```", 0)]
    public void ShellCommentRule_RefusesComments_OnTheFirstPages(string path, string text, int errors) =>
        Assert.Equal(errors, DocumentRules.CheckShellComments([File(path, text)]).Count());

    [Theory]
    [InlineData("## One put\n```mermaid\nRouterGrain -- a call --> RouterGrain\n```", 0)]
    [InlineData("## One put\n```mermaid\nRouterGrain --> OtherGrain\n```", 1)]
    [InlineData("## One put", 1)]
    public void PictureRule_RefusesUnknownNames_AndAMissingPicture(string page, int errors) =>
        Assert.Equal(errors, DocumentRules.CheckPictureOfAPut([File("src/A/RouterGrain.cs"), File("infra/docs/design/README.md", page)]).Count());

    [Theory]
    [InlineData("// Invariant \"exactly once\": a.", 0)]
    [InlineData("// Invariant: a.", 0)]
    [InlineData("/// a (invariant \"other\").", 1)]
    [InlineData("/// a (invariant 5).", 1)]
    public void InvariantRule_RefusesNamesThatTheDesignLacks(string code, int errors) => Assert.Equal(
        errors,
        DocumentRules.CheckInvariants([File("src/A/A.cs", code), File("infra/docs/design/README.md", "| name | rule |\n|---|---|\n| exactly once | a |\n")])
            .Count());

    [Theory]
    [InlineData("src/OrleansStore.Replicas/A.cs", "FrozenSet<string> a;", 1)]
    [InlineData("src/OrleansStore.Replicas/A.cs", "ConcurrentDictionary<(BucketId Bucket, DatacenterId Peer), int> a = new();", 1)]
    [InlineData("src/OrleansStore.Storage/A.cs", "ImmutableHashSet<(int, int)> a = [];", 1)]
    [InlineData("src/OrleansStore.Storage/A.cs", "public override int GetHashCode() => HashCode.Combine(a, b);", 1)]
    [InlineData("src/OrleansStore.Replicas/A.cs", "ConcurrentDictionary<BucketId, (int, int)> a = new();", 0)]
    [InlineData("src/OrleansStore.Replicas/A.cs", "Dictionary<(int, int), int> a = [];", 0)]
    [InlineData("src/OrleansStore.Http/A.cs", "ConcurrentDictionary<(int, int), int> a = new();", 0)]
    public void SourceRules_RefuseHashesOfTheProcess_InWhatIsSimulated(string path, string code, int errors) =>
        Assert.Equal(errors, SourceRules.CheckHashes([File(path, code)]).Count());

    [Theory]
    [InlineData("notes.txt")]
    [InlineData("docs/")]
    [InlineData("build.sh")]
    [InlineData("Other.sln")]
    [InlineData("src")]
    [InlineData("Directory.Build.txt")]
    public void TopLevelRule_RefusesWhatIsNotAgreed(string name) => Assert.Single(TopLevelRule.Check([name, "src/", "README.md", "LICENSE"]));

    [Theory]
    [InlineData(".ci/")]
    [InlineData(".gitignore")]
    [InlineData("Directory.Packages.props")]
    [InlineData("Directory.Build.targets")]
    [InlineData("global.json")]
    [InlineData("slow.runsettings")]
    [InlineData("infra/")]
    [InlineData("data/")]
    public void TopLevelRule_AcceptsWhatIsAgreed(string name) => Assert.Empty(TopLevelRule.Check([name]));

    [Fact]
    public void SolutionRule_RefusesMissingAndUnknownProjects()
    {
        var solution = File("OrleansStore.sln", """
            Project("{X}") = "A", "src\A\A.csproj", "{Y}"
            Project("{X}") = "Gone", "src\Gone\Gone.csproj", "{Z}"
            """);

        Assert.Equal(
            ["silo/S.csproj is not in OrleansStore.sln", "OrleansStore.sln names src/Gone/Gone.csproj, which is not there"],
            ProjectRules.CheckSolution([solution, File("src/A/A.csproj"), File("silo/S.csproj")]));
    }

    [Theory]
    [InlineData("../../../shared/file.txt", 1)]
    [InlineData("/usr/share/file.txt", 1)]
    [InlineData("..\\..\\..\\file.txt", 1)]
    [InlineData("../../src/A/file.txt;Golden/*.txt", 0)]
    [InlineData("../../.editorconfig", 0)]
    public void TestProjectRule_RefusesPathsThatLeaveTheRepository(string path, int errors)
    {
        var project = File("tests/A.Tests/A.Tests.csproj", $"""<Project><ItemGroup><None Include="{path}" /></ItemGroup></Project>""");

        Assert.Equal(errors, ProjectRules.CheckTestProjectsStayInside([project]).Count());
    }

    [Theory]
    [InlineData("Path.Combine(root, \"..\", \"shared\")", 1)]
    [InlineData("File.ReadAllText(\"/home/me/file\")", 1)]
    [InlineData("File.ReadAllText(@\"C:\\temp\\file\")", 1)]
    [InlineData("File.ReadAllText($\"../{name}\")", 1)]
    [InlineData("Get(\"/v1/kv/a\"); Open(\"/proc/self/status\"); // \"/home/me\"", 0)]
    [InlineData("Get(\"http://127.0.0.1:5101/\"); Write(\"...\");", 0)]
    public void TestSourceRule_RefusesPathsOutside(string code, int errors)
    {
        RepositoryFile[] files = [File("tests/A.Tests/A.cs", code)];

        Assert.Equal(errors, SourceRules.CheckTestsStayInside(files, new Dictionary<string, string>()).Count());
        Assert.Empty(SourceRules.CheckTestsStayInside(files, new Dictionary<string, string> { ["tests/A.Tests/A.cs"] = "guarded" }));
    }

    [Theory]
    [InlineData("Thread.Sleep(5);", "Thread.Sleep")]
    [InlineData("System.Threading.Tasks.Task\n    .Run(() => 1);", "Task.Run")]
    [InlineData("Start(Task.Run);", "Task.Run")]
    [InlineData("var a = \"\"; var b = '\"'; Task.Run(x); var c = \"\";", "Task.Run")]
    [InlineData("var a = @\"\\\"; Task.Run(x);", "Task.Run")]
    [InlineData("var a = \"\"\"\n \" \n\"\"\"; Task.Run(x);", "Task.Run")]
    public void CallRule_RefusesBlockingAndForeignSchedulers(string code, string call)
    {
        RepositoryFile[] files = [File("src/A/A.cs", code)];

        Assert.Equal([$"src/A/A.cs calls {call}"], SourceRules.CheckCalls(files, new Dictionary<(string, string), string>()));
        Assert.Empty(SourceRules.CheckCalls(files, new Dictionary<(string, string), string> { [("src/A/A.cs", call)] = "reason" }));
    }

    [Theory]
    [InlineData("// Thread.Sleep(5)")]
    [InlineData("/* Task.Run(x) */")]
    [InlineData("/// <summary>Not Task.Run.</summary>")]
    [InlineData("Log(\"Task.Run\"); Log(@\"a\"\"Task.Run\"); Log(\"\\\"Task.Run\");")]
    [InlineData("Log(\"\"\"Task.Run(\"x\")\"\"\");")]
    [InlineData("MyTask.Run(x); Task.Running(); Task.Sleep(); Thread.Run();")]
    public void CallRule_IgnoresCommentsStringsAndOtherNames(string code) =>
        Assert.Empty(SourceRules.CheckCalls([File("src/A/A.cs", code)], new Dictionary<(string, string), string>()));

    [Fact]
    public void CallRule_RefusesAllowanceThatNothingNeeds() => Assert.Equal(
        ["src/A/A.cs is allowed to call Task.Run and does not"],
        SourceRules.CheckCalls([File("src/A/A.cs", "var a = 1;")], new Dictionary<(string, string), string> { [("src/A/A.cs", "Task.Run")] = "reason" }));

    [Theory]
    [InlineData(600, 0)]
    [InlineData(601, 1)]
    public void LengthRule_RefusesMoreThan600Lines(int lines, int errors)
    {
        var text = string.Concat(Enumerable.Repeat("line\n", lines));

        Assert.Equal(errors, SourceRules.CheckLength([File("src/A/A.cs", text)]).Count());
        Assert.Empty(SourceRules.CheckLength([File("tests/A/A.cs", text)]));
    }

    [Theory]
    [InlineData("_isRequested |= await StepAsync();", 1)]
    [InlineData("total += await ReadAsync(); _count += 1; await StepAsync();", 0)]
    public void UpdateOfAFieldAcrossAnAwait_IsFound(string text, int errors) =>
        Assert.Equal(errors, SourceRules.CheckUpdatesAcrossAwait([File("src/A/A.cs", text)]).Count());

    [Theory]
    [InlineData("A", 500, null)]
    [InlineData("A", 501, "A.C has 1001 lines, more than 1000")]
    [InlineData("B", 501, null)]
    public void TypeSizeRule_SumsPartialFiles(string secondNamespace, int secondLines, string? error)
    {
        RepositoryFile[] files = [File("src/A/C.cs", Part("A", 500)), File("src/A/C.More.cs", Part(secondNamespace, secondLines))];

        Assert.Equal(error, TypeSizeRule.Check(files).SingleOrDefault());

        static string Part(string space, int lines) =>
            $"namespace {space};\npublic sealed partial class C\n" + string.Concat(Enumerable.Repeat("// line\n", lines - 2));
    }

    [Theory]
    [InlineData("src/OrleansStore.A/B/C.cs", "namespace OrleansStore.A.B;", 0)]
    [InlineData("src/OrleansStore.A/C.cs", "namespace OrleansStore.A\n{\n}", 0)]
    [InlineData("src/OrleansStore.A/GlobalUsings.cs", "global using System;", 0)]
    [InlineData("src/OrleansStore.A/B/C.cs", "namespace OrleansStore.A;", 1)]
    [InlineData("src/OrleansStore.A/C.cs", "namespace OrleansStore.A.B;", 1)]
    [InlineData("src/OrleansStore.A/C.cs", "// namespace OrleansStore.A;\nclass C { }", 1)]
    [InlineData("src/OrleansStore.Nowhere/C.cs", "namespace OrleansStore.Nowhere;", 1)]
    public void NamespaceRule_RefusesOtherNamespaceThanTheFolder(string path, string code, int errors) =>
        Assert.Equal(errors, SourceRules.CheckNamespaces([File(path, code)], [Project("A")]).Count());

    [Fact]
    public void NamespaceRule_FollowsTheRootNamespace() => Assert.Empty(
        SourceRules.CheckNamespaces([File("src/OrleansStore.A/B/C.cs", "namespace OrleansStore.B;")], [Project("A") with { RootNamespace = "OrleansStore" }]));

    [Fact]
    public void ImportCycleRule_RefusesCyclesOfAnyLength_ButNotSharedImports()
    {
        Assert.Equal(
            ["OrleansStore.A imports OrleansStore.B in A.cs, OrleansStore.B imports OrleansStore.A in B.cs"],
            ImportCycleRule.Check([Importing("A", "B"), Importing("B", "A")]));
        Assert.Single(ImportCycleRule.Check([Importing("A", "B"), Importing("B", "C"), Importing("C", "D"), Importing("D", "B")]));
        Assert.Empty(ImportCycleRule.Check([Importing("A", "B", "C"), Importing("B", "C"), Importing("C", "C")]));

        static RepositoryFile Importing(string name, params string[] imports) =>
            File($"src/{name}/{name}.cs", $"{string.Concat(imports.Select(import => $"using OrleansStore.{import};\n"))}namespace OrleansStore.{name};");
    }

    [Theory]
    [InlineData("""<Suite Include="A.Tests" />""", true)]
    [InlineData("""<Suite Include="A.Tests" />""", false, "OrleansStore.A.Tests has no quick test")]
    [InlineData("""<Suite Include="A.Tests" HasQuickTests="false" />""", false, "No suite of the quick tier uses OrleansStore.A")]
    [InlineData("""<Suite Include="A.Tests" HasQuickTests="false" />""", true, "No suite of the quick tier uses OrleansStore.A", "never run")]
    [InlineData("", true, "No suite of the quick tier uses OrleansStore.A", "OrleansStore.A.Tests is in no tier")]
    public void TierRule_RefusesMissingSuites_WrongTiers_AndUnusedProjects(string suite, bool hasTrait, params string[] expected)
    {
        var errors = TierRule.Check(
        [
            File(TierRule.ListPath, $"<Project>{suite}</Project>"),
            File("src/OrleansStore.A/OrleansStore.A.csproj", "<Project />"),
            File("tests/OrleansStore.A.Tests/OrleansStore.A.Tests.csproj", """<Project><ProjectReference Include="OrleansStore.A.csproj" /></Project>"""),
            File("tests/OrleansStore.A.Tests/Keys/PutTests.cs", hasTrait ? $"[{TierRule.QuickTrait}] public sealed class PutTests;" : ""),
        ]);

        Assert.Equal(expected, errors, (part, error) => error.Contains(part, StringComparison.Ordinal));
    }

    private static ProjectNode Project(string name, params string[] references) => new(
        $"OrleansStore.{name}",
        $"src/OrleansStore.{name}/OrleansStore.{name}.csproj",
        [.. references.Select(reference => $"OrleansStore.{reference}")],
        [],
        TakesTransitive: true,
        $"OrleansStore.{name}");

    private static RepositoryFile File(string path, string text = "") => new(path, text);
}
