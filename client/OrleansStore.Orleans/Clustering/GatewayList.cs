using System.Net;
using Orleans.Messaging;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Clustering;

/// <summary>Lists the gateways of the active silos for a cluster client.</summary>
internal class GatewayList(MembershipTable table, TimeSpan refreshPeriod) : IGatewayListProvider
{
    public TimeSpan MaxStaleness => refreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    public virtual async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken)
    {
        try
        {
            return
            [
                .. from row in (await table.ReadAllAsync(cancellationToken)).Members
                   let silo = row.Item1
                   where silo.Status == SiloStatus.Active && silo.ProxyPort != 0
                   select SiloAddress.New(new IPEndPoint(silo.SiloAddress.Endpoint.Address, silo.ProxyPort), silo.SiloAddress.Generation).ToGatewayUri(),
            ];
        }
        catch (OrleansException error)
            when (ProviderFailure.CodeOf(error) is { } code and (ErrorCode.Unavailable or ErrorCode.Throttled or ErrorCode.AccessStale))
        {
            // A starting client retries after this exception, and gives up after a plain OrleansException.
            throw new SiloUnavailableException(error.Message).WithCode(code);
        }
    }
}
