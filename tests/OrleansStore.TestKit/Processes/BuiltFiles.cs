using System.Diagnostics;
using System.Reflection;

namespace OrleansStore.TestKit.Processes;

/// <summary>What was built beside these tests, and the command that starts it.</summary>
internal static class BuiltFiles
{
    public static string Configuration { get; } = Metadata("Configuration");

    /// <summary>The C# compiler of the SDK that built the tests.</summary>
    public static string Compiler => Metadata("Compiler");

    /// <summary>The output of a project.</summary>
    /// <param name="project">Its folder, relative to the root of the repository.</param>
    /// <param name="assembly">The name of its assembly, if that is not the name of the folder.</param>
    public static string Output(string project, string? assembly = null) =>
        Path.Combine([Repository.Root, project, .. OwnOutput(), (assembly ?? Path.GetFileName(project)) + ".dll"]);

    /// <summary>Runs the .NET tool and returns what it wrote; anything but exit code 0 fails the test.</summary>
    public static async Task<string> RunAsync(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["DOTNET_CLI_UI_LANGUAGE"] = "en";
        using var process = Process.Start(start)!;
        try
        {
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(3));
            Assert.True(process.ExitCode == 0, $"dotnet {string.Join(' ', arguments)} ends with {process.ExitCode}:\n{await output}\n{await errors}");
            return await output;
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }

    // tests/<project>/ and then, as in every project, the output of this configuration.
    private static IEnumerable<string> OwnOutput() =>
        Path.GetRelativePath(Repository.Root, AppContext.BaseDirectory).Split(Path.DirectorySeparatorChar).Skip(2);

    private static string Metadata(string key) =>
        typeof(BuiltFiles).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().First(attribute => attribute.Key == key).Value!;
}
