using System.Diagnostics;

namespace OrleansStore.Cli.Tests.Support;

/// <summary>Runs a script in an empty directory, with the built <c>ostore</c> on its PATH. The first command that fails ends the script and the test.</summary>
internal static class BashScript
{
    private const string Prelude = """
        set -eu
        trap 'echo "failed with $? in line $LINENO: $BASH_COMMAND" >&2' ERR
        mkdir bin; printf '#!/bin/bash\nexec dotnet "$OSTORE" "$@"\n' > bin/ostore; chmod +x bin/ostore; PATH=$PWD/bin:$PATH
        await() { until eval "$1"; do sleep 0.05; done; }
        gone() { ! grep -qs '^State:.[^Z]' "/proc/$1/status"; }
        exits() { local code=0; "${@:2}" || code=$?; [ "$code" = "$1" ] || { echo "exit code $code instead of $1: ${*:2}" >&2; return 1; }; }

        """;

    public static async Task RunAsync(string script, params IEnumerable<Uri> endpoints)
    {
        using var folder = new TestFolder();
        var log = Path.Combine(folder.Path, "script.log");
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "script.sh"), $"exec < /dev/null > script.log 2>&1\n{Prelude}{script}\n");
        var start = new ProcessStartInfo("bash", ["script.sh"]) { WorkingDirectory = folder.Path };
        start.Environment["OSTORE"] = Path.Combine(Path.GetDirectoryName(BuiltFiles.Output("client/OrleansStore.Cli"))!, "ostore.dll");
        start.Environment["SILO"] = Path.Combine(Path.GetDirectoryName(BuiltFiles.Output("silo"))!, "OrleansStore.Silo.dll");
        start.Environment["OSTORE_ENDPOINTS"] = string.Join(',', endpoints);
        start.Environment["NAME"] = TestKeys.Unique();
        using var process = Process.Start(start)!;
        await Task.WhenAny(process.WaitForExitAsync(), Task.Delay(TimeSpan.FromMinutes(8)));
        var hasExited = process.HasExited;
        process.Kill(entireProcessTree: true);
        Assert.True(hasExited && process.ExitCode == 0, $"The script {(hasExited ? "failed" : "hung")}:\n{await File.ReadAllTextAsync(log)}");
    }
}
