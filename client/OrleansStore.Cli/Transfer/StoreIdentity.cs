using OrleansStore.Cli.Sessions;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads the id of the store through a route that every client may use.</summary>
internal static class StoreIdentity
{
    /// <exception cref="StoreException">The store did not answer.</exception>
    public static async Task<string> ReadAsync(CliSession session, CancellationToken cancellationToken)
    {
        var call = new JsonCall<EndpointsAnswer>(
            new("endpoints", HttpMethod.Get, "/v1/endpoints"), static (_, body) => ContractJson.Read<EndpointsAnswer>(body));
        return (await session.Connection.Backups.RunAsync(call, session.PageTimeout, cancellationToken)).Store;
    }
}
