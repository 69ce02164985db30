using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Transfer;

/// <summary>An export has no files, so it leaves them out only at the user's request.</summary>
internal static class OmittedFiles
{
    public static Option<bool> CreateOption() => NewOption.Flag("--records-only", "Export the records although there are files, which are left out.");

    /// <param name="keyspaces">The keyspaces that have files in the range of the export.</param>
    /// <param name="isRecordsOnly">The value of the option.</param>
    /// <exception cref="FailureException">There are files, and the user has not asked for records only.</exception>
    public static void RequireConsent(IReadOnlyList<string> keyspaces, bool isRecordsOnly)
    {
        if (keyspaces.Count > 0 && !isRecordsOnly)
        {
            throw new FailureException(new Failure(
                ExitCode.Failed,
                "has-files",
                $"Nothing was exported, because an export cannot hold the files of {string.Join(", ", keyspaces)}.",
                "A backup and a restore copy records and files together. To export without the files, add --records-only."));
        }
    }
}
