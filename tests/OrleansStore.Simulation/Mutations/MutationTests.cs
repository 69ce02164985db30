using System.Diagnostics;
using OrleansStore.Verification;

namespace OrleansStore.Simulation.Mutations;

/// <summary>The planted bugs of this folder stay usable by <c>infra/mutation-tests.sh</c>.</summary>
[Trait("Category", "Unit")]
public sealed class MutationTests
{
    [GitFact]
    public void EveryPatch_AppliesToTheTree_AndNamesItsChecker()
    {
        var patches = Directory.GetFiles(Path.Combine(SourceTree.Root, "tests", "OrleansStore.Simulation", "Mutations"), "*.patch");
        var header = $"^Bug: .+\nRule: .+\nChecker: ({string.Join('|', Enum.GetNames<VerifiedProperty>())})\n(World: (two-activations|register)\n)?\n";

        Assert.NotEmpty(patches);
        Assert.All(patches, patch =>
        {
            Assert.Matches(header, File.ReadAllText(patch).ReplaceLineEndings("\n"));

            // Git ignores the files outside its working directory.
            var start = new ProcessStartInfo("git", ["apply", "--check", patch]) { WorkingDirectory = SourceTree.Root, RedirectStandardError = true };
            using var git = Process.Start(start)!;
            var errors = git.StandardError.ReadToEnd();
            git.WaitForExit();
            Assert.True(git.ExitCode == 0, errors);
        });
    }
}
