namespace OrleansStore.Cli.Verify;

/// <summary>Finds the server program that <c>ostore verify</c> starts.</summary>
internal static class SiloLocation
{
    private const string FileName = "OrleansStore.Silo.dll";
    private const string SolutionName = "OrleansStore.sln";
    private const string CliPackage = "orleansstore.cli";
    private const string ServerPackage = "orleansstore.server";

    private static string Command => OperatingSystem.IsWindows() ? "ostore-server.exe" : "ostore-server";

    /// <summary>
    /// Returns the given program. Without one, looks beside this tool, among the tools installed with it, in the source tree and on the PATH.
    /// </summary>
    /// <param name="given">The value of <c>--silo</c>, or null.</param>
    /// <param name="toolFolder">The folder of this tool's assemblies.</param>
    /// <param name="searchPath">The value of PATH, or null.</param>
    /// <exception cref="UsageException">No server was found.</exception>
    public static string Find(string? given, string toolFolder, string? searchPath)
    {
        if (given is not null)
        {
            return File.Exists(given) ? Path.GetFullPath(given) : throw new UsageException($"--silo is '{given}'; there is no such file.");
        }

        // The executable comes first, because the machine of a self-contained release may have no dotnet to run the assembly.
        var beside = Array.Find([Path.Combine(toolFolder, Command), Path.Combine(toolFolder, FileName)], File.Exists);
        return beside ?? FindInstalled(toolFolder) ?? FindBuilt(toolFolder) ?? FindCommand(searchPath) ?? throw new UsageException(
            "No server was found. Install the tool OrleansStore.Server, build it with `dotnet build silo`, "
            + $"name it with --silo PATH ({FileName} or the executable), or name a running store with --endpoints.");
    }

    // Global tools, tools in a --tool-path and local tools all keep their packages side by side, in folders named after the package ids.
    private static string? FindInstalled(string toolFolder) => Newest(Ancestors(toolFolder)
        .Where(folder => folder.Name == CliPackage)
        .SelectMany(folder => folder.Parent?.EnumerateDirectories($"{ServerPackage}*") ?? []));

    private static string? FindBuilt(string toolFolder) => Newest(Ancestors(toolFolder)
        .Where(folder => File.Exists(Path.Combine(folder.FullName, SolutionName)))
        .Select(folder => new DirectoryInfo(Path.Combine(folder.FullName, "silo", "bin")))
        .Where(built => built.Exists)
        .Take(1));

    private static string? FindCommand(string? searchPath) => searchPath?
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Select(folder => Path.GetFullPath(Path.Combine(folder, Command)))
        .FirstOrDefault(File.Exists);

    private static string? Newest(IEnumerable<DirectoryInfo> folders) =>
        folders.SelectMany(folder => folder.EnumerateFiles(FileName, SearchOption.AllDirectories)).MaxBy(file => file.LastWriteTimeUtc)?.FullName;

    private static IEnumerable<DirectoryInfo> Ancestors(string path)
    {
        for (var folder = new DirectoryInfo(path); folder is not null; folder = folder.Parent)
        {
            yield return folder;
        }
    }
}
