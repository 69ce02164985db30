using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>Tells the user that an export lacks the files of its keyspaces.</summary>
internal static class OmittedFiles
{
    public static async Task WarnAsync(CliSession session, ExportPlan plan, CancellationToken cancellationToken)
    {
        var probe = new FileListOptions { PageSize = 1, Consistency = ReadConsistency.Eventual };
        foreach (var keyspace in plan.Keyspaces)
        {
            try
            {
                if (await session.StoreIn(keyspace.Name).Files.ListAsync(string.Empty, probe, cancellationToken).AnyAsync(cancellationToken))
                {
                    session.Notify($"ostore: The keyspace {keyspace.Name} has files, which an export leaves out. Copy them with `ostore file get -r`.");
                }
            }
            catch (StoreException e) when (e.Code is ErrorCode.NotUpgraded or ErrorCode.NotFound)
            {
                // The release or the feature level of this store has no files.
                return;
            }
            catch (StoreException e)
            {
                session.Notify($"ostore: An export leaves out files, and it is unknown whether the keyspace {keyspace.Name} has any: {e.Message}");
            }
        }
    }
}
