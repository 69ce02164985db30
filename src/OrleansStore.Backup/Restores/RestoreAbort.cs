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
                await EmptyAsync(new RestoreChannel(router, mark), cancellationToken);
                note($"The keyspace {Keyspace.DefaultName} is open again, without the records of the backup {mark.Backup}.");
            }
            else if (router.Map.Topology is var topology && topology.FindRestore(mark.Keyspace) == mark)
            {
                note(await AbortAsync(topology.Keyspaces.First(keyspace => keyspace.Id == mark.Keyspace), mark, cancellationToken));
            }
        }

        if (marks.IsEmpty)
        {
            note("No keyspace is being restored.");
        }
    }

    /// <exception cref="StoreException">The keyspace is completely loaded, or the store has failed.</exception>
    public async Task EmptyAsync(RestoreChannel channel, CancellationToken cancellationToken)
    {
        var mark = channel.Mark;
        if (!await channel.TryAbortAsync(cancellationToken))
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed,
                $"The restore of the backup {mark.Backup} has loaded everything and has begun to open the keyspaces. Repeat it to finish.");
        }

        await router.Status.Restores.OpenAsync([mark], cancellationToken);
    }

    private async Task<string> AbortAsync(Keyspace keyspace, RestoreMark mark, CancellationToken cancellationToken)
    {
        // A restore creates and marks a keyspace in one epoch. One that was changed since then may be older than the mark, so it stays too.
        if (keyspace.State == KeyspaceState.Active && keyspace.Changed != mark.Epoch)
        {
            await EmptyAsync(new RestoreChannel(await router.Directory.OpenAsync(keyspace.Name, cancellationToken), mark), cancellationToken);
            return $"The keyspace {keyspace.Name} is open again, without the records of the backup {mark.Backup}.";
        }

        // No caller has used the keyspace, so it has no transactions to finish first.
        await router.Status.DeleteKeyspaceAsync(keyspace.Name, destroysLockedFiles: true, cancellationToken);
        return $"The keyspace {keyspace.Name}, which was being restored from the backup {mark.Backup}, is deleted.";
    }
}
