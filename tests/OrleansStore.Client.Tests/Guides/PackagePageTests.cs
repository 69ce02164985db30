using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>The examples on the pages of the packages. <c>infra/check-install.sh</c> also installs the packages and runs the programs.</summary>
[Collection(AloneCollection.Name), Trait("Category", "Slow")]
public sealed class PackagePageTests
{
    private const string ServerPage = "silo/PACKAGE.md";
    private const string OrleansUsings = "Orleans Orleans.Hosting Orleans.Runtime";
    private const string WebUsings =
        "Microsoft.AspNetCore.Builder Microsoft.AspNetCore.Hosting Microsoft.Extensions.DependencyInjection "
        + "Microsoft.Extensions.Hosting Microsoft.Extensions.Logging";

    private static readonly string[] Samples = ["OrleansApp", "ClusterClient", "Providers"];

    [Theory]
    [InlineData("client/OrleansStore.Client.Orleans/PACKAGE.md", OrleansUsings)]
    [InlineData("client/OrleansStore.Orleans/PACKAGE.md", OrleansUsings)]
    [InlineData("src/OrleansStore.Grains/PACKAGE.md", OrleansUsings)]
    [InlineData("src/OrleansStore.Embedded/PACKAGE.md", WebUsings)]
    public async Task Program_Compiles(string page, string implicitUsings) => AssertCompiles((await GuideExample.ReadAsync(page))[0].Code, implicitUsings);

    [Fact]
    public async Task HttpFragments_Compile_InAWebApplication()
    {
        const string Variables = """
            partial class Program
            {
                static WebApplicationBuilder builder;
                static OrleansStore.Embedded.EmbeddedDatacenter datacenter;
            }
            """;
        var fragments = await GuideExample.ReadAsync("src/OrleansStore.Http/PACKAGE.md");

        Assert.NotEmpty(fragments);
        Assert.All(fragments, static fragment => AssertCompiles($"{fragment.Code}\n{Variables}", WebUsings));
    }

    // The first block of each page installs the tools and starts a server, which the shell does here.
    [ProgramFact("bash", "curl")]
    public async Task Commands_WorkWithTheDefaultServer()
    {
        var requests = (await GuideExample.ReadAsync(ServerPage))[1];
        var commands = (await GuideExample.ReadAsync("client/OrleansStore.Cli/PACKAGE.md"))[1].Code
            .Replace("./backup.sh", "true", StringComparison.Ordinal)
            .Replace("ostore verify", "ostore verify --help", StringComparison.Ordinal);
        using var shell = new GuideShell(TimeSpan.FromMinutes(8));

        await shell.CheckAsync([requests, new GuideExample(0, "sh", commands, Output: null)]);
    }

    [ProgramFact("bash")]
    public async Task ProductionSetup_HasValidSettings_ForTheOrleansEngine()
    {
        var setup = (await GuideExample.ReadAsync(ServerPage))[2].Code
            .Replace("=10.0.", "=127.0.", StringComparison.Ordinal)
            .Replace("settings.json", "settings.json --check | grep -i 'on the orleans engine'", StringComparison.Ordinal);
        using var shell = new GuideShell(TimeSpan.FromMinutes(8));

        await shell.CheckAsync([new GuideExample(0, "sh", setup, Output: null)]);
    }

    private static void AssertCompiles(string code, string implicitUsings)
    {
        var usings = $"System System.Collections.Generic System.Threading.Tasks {implicitUsings}".Split(' ').Select(static name => $"global using {name};");
        var libraries = Samples
            .SelectMany(static name => Directory.GetFiles(Path.GetDirectoryName(BuiltFiles.Output($"client/samples/OrleansStore.Samples.{name}"))!, "*.dll"))
            .Concat(((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator))
            .DistinctBy(static path => Path.GetFileName(path));

        var program = CSharpCompilation.Create(
            "Example",
            [CSharpSyntaxTree.ParseText(code), CSharpSyntaxTree.ParseText(string.Concat(usings))],
            libraries.Select(static path => MetadataReference.CreateFromFile(path)));

        Assert.DoesNotContain(program.GetDiagnostics(), static each => each.Severity == DiagnosticSeverity.Error);
    }
}
