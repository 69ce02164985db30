using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Topologies;

/// <summary>Takes a datacenter out of the store in one go, whether or not it is there: drains it, waits until its buckets have moved, and removes it.</summary>
internal static class DatacenterRemoval
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Removes it.</summary>
    /// <param name="session">Where the endpoints are.</param>
    /// <param name="name">Its name.</param>
    /// <param name="patience">How long to wait for its buckets.</param>
    /// <param name="cancellationToken">Ends the waiting; the datacenter stays drained.</param>
    /// <exception cref="StoreException">It is refused, or its buckets have not moved in time: then it stays drained, and the same command goes on.</exception>
    public static async Task<StoreTopology> RunAsync(CliSession session, string name, TimeSpan patience, CancellationToken cancellationToken)
    {
        var store = session.Connection;
        var time = session.Host.Time;
        var since = time.GetTimestamp();
        if ((await store.GetTopologyAsync(cancellationToken: cancellationToken)).Datacenters.Any(datacenter => datacenter.Name == name))
        {
            await store.DrainDatacenterAsync(name, cancellationToken: cancellationToken);
        }

        while (true)
        {
            try
            {
                return await store.RemoveDatacenterAsync(name, cancellationToken: cancellationToken);
            }
            catch (StoreException reason) when (reason.Code is ErrorCode.Unsafe or ErrorCode.Unavailable or ErrorCode.OutcomeUnknown && time.GetElapsedTime(since) < patience)
            {
                await Task.Delay(Interval, time, cancellationToken);
            }
        }
    }
}
