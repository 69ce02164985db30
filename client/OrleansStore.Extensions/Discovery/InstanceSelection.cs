using System.Net;
using System.Numerics;
using Microsoft.Extensions.ServiceDiscovery;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Discovery;

/// <summary>Chooses the endpoints over which the framework rotates.</summary>
internal static class InstanceSelection
{
    // The framework knows no weights, so an instance appears several times. This bounds how often.
    private const int MaxShare = 20;

    /// <param name="instances">The instances of the service, the nearest datacenter first.</param>
    /// <param name="schemes">The schemes of the URL, the preferred one first. <c>https+http://orders</c> has two.</param>
    /// <param name="tag">The endpoint name of a URL such as <c>http://_blue.orders</c>; null if it has none.</param>
    /// <param name="options">The options.</param>
    public static IEnumerable<ServiceEndpoint> Select(
        IReadOnlyList<ServiceInstanceInfo> instances, IReadOnlyList<string> schemes, string? tag, StoreServiceDiscoveryOptions options)
    {
        var usable = instances
            .Where(instance => instance is { Weight: > 0, Port: > 0 } && (tag is null || instance.Tags.Contains(tag, StringComparer.OrdinalIgnoreCase)))
            .Select(instance => (Instance: instance, Endpoint: EndpointOf(instance, schemes)))
            .Where(static each => each.Endpoint is not null)
            .ToList();
        if (usable.Count == 0)
        {
            return [];
        }

        var nearest = usable.Exists(each => each.Instance.Datacenter == options.Datacenter) ? options.Datacenter : usable[0].Instance.Datacenter;
        usable.RemoveAll(each => !options.UseAllDatacenters && each.Instance.Datacenter != nearest);
        var divisor = usable.Aggregate(0, static (common, each) => (int)BigInteger.GreatestCommonDivisor(common, each.Instance.Weight));
        var unit = Math.Max(divisor, usable.Max(static each => each.Instance.Weight) / (double)MaxShare);
        return from round in Enumerable.Range(0, MaxShare)
               from each in usable
               where round < Math.Max(1, Math.Round(each.Instance.Weight / unit))
               select each.Endpoint;
    }

    /// <summary>Returns null if the instance names a scheme that the URL does not allow, or its address is not a host.</summary>
    private static ServiceEndpoint? EndpointOf(ServiceInstanceInfo instance, IReadOnlyList<string> schemes)
    {
        if (Uri.CheckHostName(instance.Address) == UriHostNameType.Unknown)
        {
            return null;
        }

        if (schemes.Count == 0 || !instance.Metadata.TryGetValue("scheme", out var scheme))
        {
            return ServiceEndpoint.Create(
                IPAddress.TryParse(instance.Address, out var ip) ? new IPEndPoint(ip, instance.Port) : new DnsEndPoint(instance.Address, instance.Port));
        }

        return schemes.Contains(scheme, StringComparer.OrdinalIgnoreCase)
            && ServiceEndpoint.TryParse(new UriBuilder(scheme, instance.Address, instance.Port).ToString(), out var endpoint) ? endpoint : null;
    }
}
