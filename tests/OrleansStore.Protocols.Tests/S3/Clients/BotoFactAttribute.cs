using System.Diagnostics;

namespace OrleansStore.S3.Tests.Clients;

/// <summary>A test that needs Python with boto3 1.36 or later, the aws command, and optionally the acceptance script beside the repository.</summary>
public sealed class BotoFactAttribute : FactAttribute
{
    private static readonly Lazy<bool> HasBoto = new(static () =>
    {
        const string Probe = "import boto3; assert tuple(map(int, boto3.__version__.split('.')[:2])) >= (1, 36)";
        using var python = Process.Start(new ProcessStartInfo("python3", ["-c", Probe]) { RedirectStandardError = true })!;
        python.WaitForExit();
        return python.ExitCode == 0;
    });

    public BotoFactAttribute(bool needsScript = false) => Skip = new ProgramFactAttribute("bash", "python3", "aws").Skip
        ?? (needsScript && !File.Exists(Script) ? $"This test needs {Script}. The variable S3CHECK may name another path."
            : HasBoto.Value ? null
            : "This test needs boto3 1.36 or later.");

    internal static string Script { get; } =
        Environment.GetEnvironmentVariable("S3CHECK") ?? Path.Combine(Path.GetDirectoryName(Repository.Root) ?? ".", "shared", "checks", "s3check.py");
}
