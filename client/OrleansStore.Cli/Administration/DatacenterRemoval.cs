using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary>Takes a datacenter out of the store, whether or not it is running.</summary>
internal static class DatacenterRemoval
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Removes the datacenter.</summary>
    /// <param name="session">Provides the connection to the store.</param>
    /// <param name="name">Its name.</param>
    /// <param name="options">The options of the removal.</param>
    /// <param name="wait">If not null, the datacenter is drained first, and the removal is repeated for this long while its buckets move.</param>
    /// <param name="cancellationToken">Ends the waiting; the datacenter stays drained.</param>
    /// <exception cref="StoreException">The removal was refused, or the buckets have not moved in time. The same command can be repeated.</exception>
    /// <exception cref="FailureException">The store has no such datacenter, or all endpoints lead to it.</exception>
    public static async Task<StoreTopology> RunAsync(
        CliSession session, string name, TopologyChangeOptions options, TimeSpan? wait, CancellationToken cancellationToken)
    {
        var (store, time) = (session.Connection, session.Host.Time);
        var since = time.GetTimestamp();

        // The store accepts the removal of an unknown name because it may be a retry. Here it is the first attempt, so the name may be mistyped.
        TopologyReport.RequireDatacenter(await store.GetTopologyAsync(cancellationToken: cancellationToken), name);
        if (wait is not null)
        {
            await store.DrainDatacenterAsync(name, cancellationToken: cancellationToken);
        }

        while (true)
        {
            try
            {
                return await store.RemoveDatacenterAsync(name, options, cancellationToken);
            }
            catch (StoreException reason) when (IsSelfRemoval(reason))
            {
                var hint = $"{name} stays drained. Repeat the command with the address of another datacenter in --endpoints.";
                throw new FailureException(reason.Code, reason.Message, hint);
            }
            catch (StoreException reason) when (IsTemporary(reason) && time.GetElapsedTime(since) < wait)
            {
                await Task.Delay(Interval, time, cancellationToken);
            }
        }
    }

    public static bool IsSelfRemoval(StoreException reason) =>
        reason.Code == ErrorCode.Unsafe && reason.Message.Contains("cannot remove itself", StringComparison.Ordinal);

    public static bool IsTemporary(StoreException reason) => reason.Code is ErrorCode.Unsafe or ErrorCode.Unavailable or ErrorCode.OutcomeUnknown;
}
