using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Administration;

/// <summary>Takes a silo out of the store, whether or not it is running.</summary>
/// <param name="session">Provides the connection, and shows the progress.</param>
/// <param name="name">The name of the silo.</param>
/// <param name="wait">If not null, the silo is drained first, and the removal is repeated for this long while its data moves.</param>
internal sealed class SiloRemoval(CliSession session, string name, TimeSpan? wait)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly long _since = session.Host.Time.GetTimestamp();

    /// <summary>Removes the silo, and returns the remaining ones. After a failure the silo stays drained, and the command can be repeated.</summary>
    public async Task<SiloTopologyAnswer> RunAsync(CancellationToken cancellationToken)
    {
        var silo = (await session.Connection.ListSilosAsync(cancellationToken)).Silos.FirstOrDefault(each => each.Name == name)
            ?? throw new FailureException(ErrorCode.NotFound, $"The store has no silo '{name}'.", "`ostore silo list` shows the names.");
        if (wait is not null && silo.State != SiloTopologyEntry.Lost)
        {
            await session.Connection.ChangeSiloAsync(name, "drain", isDryRun: false, cancellationToken);
        }

        if (await TryRemoveAsync(session.Connection, cancellationToken) is { } remaining)
        {
            return remaining;
        }

        using var others = session.Connect(session.Endpoints, learnsEndpoints: true);
        return await TryRemoveAsync(others, cancellationToken) ?? throw new FailureException(
            ErrorCode.Unsafe,
            $"{name} cannot remove itself, and no other silo responds at an address that it has announced.",
            "Repeat the command with the address of another silo in --endpoints.");
    }

    /// <summary>Repeats the removal until the time is up. Returns null if all endpoints lead to the silo itself.</summary>
    private async Task<SiloTopologyAnswer?> TryRemoveAsync(HttpStore store, CancellationToken cancellationToken)
    {
        var time = session.Host.Time;
        for (string? shown = null; ; await Task.Delay(Interval, time, cancellationToken))
        {
            try
            {
                return await store.ChangeSiloAsync(name, "remove", isDryRun: false, cancellationToken);
            }
            catch (StoreException reason) when (reason.Code == ErrorCode.NotFound)
            {
                // The silo existed at the start, so an attempt whose response was lost has removed it.
                return await store.ListSilosAsync(cancellationToken);
            }
            catch (StoreException reason) when (DatacenterRemoval.IsSelfRemoval(reason))
            {
                return null;
            }
            catch (StoreException reason) when (DatacenterRemoval.IsTemporary(reason) && time.GetElapsedTime(_since) < wait)
            {
                if ((await FindProgressAsync(store, cancellationToken) ?? reason.Message) is var progress && progress != shown)
                {
                    shown = progress;
                    session.Notify($"ostore: {time.GetElapsedTime(_since).TotalSeconds:0} s: {shown}");
                }
            }
        }
    }

    /// <summary>Describes the remaining moves of replicas. Returns null if there are none, so that the reason of the refusal is shown.</summary>
    private async Task<string?> FindProgressAsync(HttpStore store, CancellationToken cancellationToken)
    {
        try
        {
            var silo = (await store.ListSilosAsync(cancellationToken)).Silos.FirstOrDefault(each => each.Name == name);
            return silo is { MovesLeft: > 0 } ? $"{silo.MovesLeft} replicas still have to leave {name}. {silo.WaitsFor}".TrimEnd() : null;
        }
        catch (StoreException reason) when (DatacenterRemoval.IsTemporary(reason))
        {
            return reason.Message;
        }
    }
}
