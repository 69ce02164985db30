namespace OrleansStore.Etcd.Tests.Programs;

/// <summary>A test that runs a script from the folder that ORLEANSSTORE_CHECKS names, else from shared/checks beside the repository.</summary>
public sealed class CheckFactAttribute : FactAttribute
{
    public CheckFactAttribute(string script, params string[] programs) =>
        Skip = new ProgramFactAttribute(programs).Skip ?? (File.Exists(PathOf(script)) ? null : $"This test needs {PathOf(script)}, which does not exist.");

    internal static string PathOf(string script) => Path.Combine(
        Environment.GetEnvironmentVariable("ORLEANSSTORE_CHECKS") is { Length: > 0 } named
            ? named
            : Path.Combine(Path.GetDirectoryName(Repository.Root)!, "shared", "checks"),
        script);
}
