using OrleansStore.Placement;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Restores;

namespace OrleansStore.Backup.Restores;

/// <summary>Gives up unfinished restores. It can be repeated after a crash.</summary>
/// <param name="router">The router of the default keyspace.</param>
internal sealed class RestoreAbort(KeyspaceRouter router)
{
    /// <summary>Deletes the keyspaces that the restores have created. The others are opened again, without the loaded records.</summary>
    /// <param name="note">Receives a sentence for each keyspace.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task RunAsync(Action<string> note, CancellationToken cancellationToken)
    {
        await router.Directory.CatchUpWithTopologyAsync(cancellationToken);
        var marks = router.Map.Topology.Restores;
        foreach (var mark in marks)
        {
            if (mark.Keyspace == KeyspaceId.Default)
            {
                note(await ReopenAsync(router, mark, cancellationToken));
            }
            else if (router.Map.Topology is var topology && topology.FindRestore(mark.Keyspace) == mark)
            {
                note(await AbortAsync(topology, mark, cancellationToken));
            }
        }

        if (marks.IsEmpty)
        {
            note("No keyspace is being restored.");
        }
    }

    /// <summary>Removes the loaded records, and leaves the mark.</summary>
    /// <exception cref="StoreException">The keyspace is completely loaded, or the store has failed.</exception>
    public static async Task UnloadAsync(RestoreChannel channel, CancellationToken cancellationToken)
    {
        if (!await channel.TryAbortAsync(cancellationToken))
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed,
                $"The restore of the backup {channel.Mark.Backup} has loaded everything and has begun to open the keyspaces. Repeat it to finish.");
        }
    }

    /// <summary>Removes the loaded records, and opens the keyspace.</summary>
    /// <exception cref="StoreException">The keyspace is completely loaded, or the store has failed.</exception>
    public async Task EmptyAsync(RestoreChannel channel, CancellationToken cancellationToken)
    {
        await UnloadAsync(channel, cancellationToken);
        await channel.Router.Detacher.ReattachAsync(cancellationToken);
        await router.Status.Restores.OpenAsync([channel.Mark], cancellationToken);
    }

    private async Task<string> ReopenAsync(KeyspaceRouter keyspace, RestoreMark mark, CancellationToken cancellationToken)
    {
        await EmptyAsync(new RestoreChannel(keyspace, mark), cancellationToken);
        return $"The keyspace {keyspace.Routes.Name} is open again, without the records of the backup {mark.Backup}. "
            + (await keyspace.Statistics.GetUsageAsync(cancellationToken) is { Records: 0, Files: 0 } ? "It is empty." : "It has its former data.");
    }

    private async Task<string> AbortAsync(Topology topology, RestoreMark mark, CancellationToken cancellationToken)
    {
        var keyspace = topology.Keyspaces.First(each => each.Id == mark.Keyspace);
        if (keyspace.State == KeyspaceState.Active && !topology.IsCreatedByRestore(keyspace))
        {
            return await ReopenAsync(await router.Directory.OpenAsync(keyspace.Name, cancellationToken), mark, cancellationToken);
        }

        // No caller has used the keyspace, so it has no transactions to finish first.
        await router.Status.DeleteKeyspaceAsync(keyspace.Name, destroysLockedFiles: true, cancellationToken);
        return $"The keyspace {keyspace.Name}, which was being restored from the backup {mark.Backup}, is deleted.";
    }
}
