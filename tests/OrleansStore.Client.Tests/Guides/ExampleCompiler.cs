using System.Runtime.InteropServices;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>Compiles a C# example as the Program.cs of a new console project that references a client package. Warnings are errors.</summary>
/// <remarks>It calls the compiler of the SDK directly, which takes a fraction of the time of a restore and a build.</remarks>
internal static class ExampleCompiler
{
    // The Orleans SDK adds these lines to a project that has no grains of its own.
    private const string OrleansGeneratedCode = """
        global using Orleans;
        global using Orleans.Hosting;
        global using Orleans.Runtime;
        [assembly: ApplicationPart("OrleansStore.Client.Orleans")]
        [assembly: ApplicationPart("OrleansStore.Grains.Abstractions")]
        """;

    private static readonly string[] Libraries =
        ["OrleansStore.Abstractions.dll", "OrleansStore.Client.dll", "OrleansStore.Contract.dll", "OrleansStore.Documents.dll", "OrleansStore.Queues.dll"];

    private static readonly string[] ImplicitUsings = ["System", "System.Collections.Generic", "System.Linq", "System.Threading", "System.Threading.Tasks"];

    /// <summary>Returns the path of the program.</summary>
    public static async Task<string> CompileAsync(string source, string folder)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), source);
        var callsGrains = source.Contains("using OrleansStore.Client.Orleans;", StringComparison.Ordinal);
        var usings = ImplicitUsings.Select(name => $"global using {name};");
        await File.WriteAllLinesAsync(Path.Combine(folder, "Usings.cs"), callsGrains ? usings.Append(OrleansGeneratedCode) : usings);

        var references = Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory(), "System.*.dll")
            .Concat(Directory.GetFiles(RuntimeEnvironment.GetRuntimeDirectory(), "Microsoft.Extensions.*.dll"))
            .Where(path => !path.Contains(".Native.", StringComparison.Ordinal))
            .Concat(callsGrains ? CopyGrainClient(folder) : CopyHttpClient(folder));
        await BuiltFiles.RunAsync(
            folder,
            [
                BuiltFiles.Compiler, "-nologo", "-noconfig", "-nullable:enable", "-warnaserror", "-nowarn:1701,1702",
                "-out:Program.dll", .. references.Select(path => $"-reference:{path}"), "Program.cs", "Usings.cs",
            ]);
        return Path.Combine(folder, "Program.dll");
    }

    /// <summary>Copies the files that a program with the HTTP client needs, and returns its references.</summary>
    private static string[] CopyHttpClient(string folder)
    {
        // The configuration of the tests names the ASP.NET Core framework, which has the dependencies of the client.
        CopyRuntimeConfiguration(typeof(ExampleCompiler).Assembly.Location, folder);
        foreach (var library in Directory.GetFiles(AppContext.BaseDirectory, "Microsoft.Extensions.*.dll").Select(Path.GetFileName).Concat(Libraries))
        {
            File.Copy(Path.Combine(AppContext.BaseDirectory, library!), Path.Combine(folder, library!));
        }

        var framework = Path.GetDirectoryName(typeof(Microsoft.AspNetCore.Builder.WebApplication).Assembly.Location)!;
        return [.. Directory.GetFiles(framework, "Microsoft.Extensions.*.dll"), .. Libraries];
    }

    /// <summary>Copies the libraries of the sample that uses <c>Microsoft.Orleans.Client</c>, and returns them as references.</summary>
    private static string[] CopyGrainClient(string folder)
    {
        var sample = BuiltFiles.Output("client/samples/OrleansStore.Samples.ClusterClient");
        CopyRuntimeConfiguration(sample, folder);

        // Orleans reads the program's list of dependencies.
        var dependencies = File.ReadAllText(Path.ChangeExtension(sample, "deps.json"));
        File.WriteAllText(
            Path.Combine(folder, "Program.deps.json"), dependencies.Replace(Path.GetFileNameWithoutExtension(sample), "Program", StringComparison.Ordinal));
        foreach (var library in Directory.GetFiles(Path.GetDirectoryName(sample)!, "*.dll").Where(path => Path.GetFileName(path) != Path.GetFileName(sample)))
        {
            File.Copy(library, Path.Combine(folder, Path.GetFileName(library)));
        }

        return [.. new DirectoryInfo(folder).GetFiles("*.dll").Select(static file => file.Name)];
    }

    private static void CopyRuntimeConfiguration(string program, string folder) =>
        File.Copy(Path.ChangeExtension(program, "runtimeconfig.json"), Path.Combine(folder, "Program.runtimeconfig.json"));
}
