using System.Diagnostics;

namespace OrleansStore.S3.Tests.Clients;

/// <summary>A test that needs Python with boto3 1.36 or later, and the aws command.</summary>
public sealed class BotoFactAttribute : FactAttribute
{
    private static readonly Lazy<bool> HasBoto = new(static () =>
    {
        const string Probe = "import boto3; assert tuple(map(int, boto3.__version__.split('.')[:2])) >= (1, 36)";
        using var python = Process.Start(new ProcessStartInfo("python3", ["-c", Probe]) { RedirectStandardError = true })!;
        python.WaitForExit();
        return python.ExitCode == 0;
    });

    public BotoFactAttribute() =>
        Skip = new ProgramFactAttribute("bash", "python3", "aws").Skip ?? (HasBoto.Value ? null : "This test needs boto3 1.36 or later.");
}
