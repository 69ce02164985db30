using System.Diagnostics;
using System.Reflection;
using System.Text.RegularExpressions;

namespace OrleansStore.Extensions.Tests.Support;

/// <summary>The first C# block of a package's page, compiled as a program. It is written beside the tests, where its dependencies are.</summary>
internal sealed partial class ReadmeProgram : IDisposable
{
    private static readonly string[] ConsoleUsings = ["System", "System.Linq", "System.Threading", "System.Threading.Tasks"];

    private readonly TestFolder _folder = new();
    private Process? _process;

    public string AssemblyPath { get; } = Path.Combine(AppContext.BaseDirectory, $"Readme{Guid.NewGuid():N}.dll");

    /// <param name="page">The page, relative to the folder client.</param>
    /// <param name="address">Replaces the address of the default store.</param>
    /// <param name="generated">The code that the project's SDK would generate, such as its implicit usings.</param>
    public async Task CompileAsync(string page, Uri? address = null, string generated = "")
    {
        var text = (await File.ReadAllTextAsync(Path.Combine(Repository.Root, "client", page))).ReplaceLineEndings("\n");
        var source = FirstBlock().Match(text).Groups[1].Value.Replace("http://127.0.0.1:5101", address?.ToString(), StringComparison.Ordinal);
        await File.WriteAllTextAsync(_folder.Child("Program.cs"), source);
        await File.WriteAllLinesAsync(_folder.Child("Generated.cs"), [.. ConsoleUsings.Select(name => $"global using {name};"), generated]);
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Where(path => Referenced().IsMatch(path));
        await File.WriteAllLinesAsync(_folder.Child("references"), references.Select(path => $"-reference:\"{path}\""));
        string[] options = ["-nologo", "-noconfig", "-nullable:enable", "-warnaserror", "-nowarn:1701", $"-out:{AssemblyPath}", "@references"];
        await BuiltFiles.RunAsync(_folder.Path, [BuiltFiles.Compiler, .. options, $"-analyzer:{FindJsonGenerator()}", "Program.cs", "Generated.cs"]);
    }

    /// <summary>Runs the program to its end and returns its output.</summary>
    public async Task<string> RunAsync() => (await BuiltFiles.RunAsync(_folder.Path, Command([]))).Trim();

    /// <summary>Starts a program that runs until this object is disposed of.</summary>
    public void Start(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", Command(arguments)) { WorkingDirectory = _folder.Path, Environment = { ["XDG_DATA_HOME"] = _folder.Path } };
        _process = Process.Start(start);
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _folder.Dispose();
        File.Delete(AssemblyPath);
    }

    private static string FindJsonGenerator() => Directory
        .GetFiles(typeof(ReadmeProgram).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(each => each.Key == "TargetingPack").Value!,
            "System.Text.Json.SourceGeneration.dll", SearchOption.AllDirectories).Single();

    [GeneratedRegex("^```csharp\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex FirstBlock();

    [GeneratedRegex(@"[/\\](System|netstandard|Microsoft\.(AspNetCore|Extensions)|Aspire|DistributedLock|OrleansStore(?!.*Tests))[^/\\]*\.dll$")]
    private static partial Regex Referenced();

    private string[] Command(string[] arguments)
    {
        var tests = Path.ChangeExtension(typeof(ReadmeProgram).Assembly.Location, null);
        return ["exec", "--depsfile", $"{tests}.deps.json", "--runtimeconfig", $"{tests}.runtimeconfig.json", AssemblyPath, .. arguments];
    }
}
