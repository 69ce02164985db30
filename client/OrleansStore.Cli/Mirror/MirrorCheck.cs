using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Mirror.Sources;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Mirror;

/// <summary>Compares the source with the target, and changes neither.</summary>
internal static class MirrorCheck
{
    /// <summary>Prints each key that differs, and a summary.</summary>
    public static async Task<ExitCode> RunAsync(CliSession session, IMirrorSource source, MirrorTarget target, CancellationToken cancellationToken)
    {
        var (revision, listing) = await source.ListAsync(cancellationToken);
        var (records, differences) = (0L, 0L);
        await foreach (var pair in Comparison.MergeAsync(listing, target.ScanAsync(includeValues: true, cancellationToken), cancellationToken))
        {
            records += pair.Source is null ? 0 : 1;
            if (pair.Difference is { } difference)
            {
                differences++;
                var output = new DifferenceOutput("difference", KeyText.Encode(pair.Key), difference);
                session.WriteResult(output, MirrorJson.Default.DifferenceOutput, $"{difference,-7}  {KeyText.Show(pair.Key)}");
            }
        }

        session.WriteResult(
            new ComparedOutput("compared", revision, records, differences),
            MirrorJson.Default.ComparedOutput,
            $"Compared {records} keys at revision {revision} of the source: {(differences == 0 ? "the target is equal" : $"{differences} differ")}.");
        return differences == 0 ? ExitCode.Ok : ExitCode.Failed;
    }
}
