namespace OrleansStore.TestKit.Processes;

/// <summary>The programs as they were built beside these tests.</summary>
internal static class SiloBinary
{
    public static string Path { get; } = Of("silo", "OrleansStore.Silo");

    /// <summary>The output of a project.</summary>
    /// <param name="folder">Its folder, relative to the root of the repository.</param>
    /// <param name="name">Its name.</param>
    public static string Of(string folder, string name)
    {
        var path = BuiltFiles.Output(folder, name);
        return File.Exists(path) ? path : throw new InvalidOperationException($"{path} is not there: build the solution.");
    }
}
