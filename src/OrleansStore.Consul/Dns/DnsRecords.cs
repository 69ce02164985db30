using System.Buffers;
using System.Net;
using System.Net.Sockets;
using DNS.Protocol;
using DNS.Protocol.ResourceRecords;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Dns;

/// <summary>Builds the records of answers. Like Consul's, they have a time to live of zero.</summary>
internal static class DnsRecords
{
    private const int MaxNameLength = 253;
    private const int MaxLabelLength = 63;

    private static readonly SearchValues<char> NameCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

    /// <summary>The start of authority. A negative answer needs it, or resolvers cache that answer for long (RFC 2308).</summary>
    public static IResourceRecord Authority { get; } = new StartOfAuthorityResourceRecord(
        new Domain(ConsulName.Domain), new Domain($"ns.{ConsulName.Domain}"), new Domain($"hostmaster.{ConsulName.Domain}"), serial: 1,
        refresh: TimeSpan.FromHours(1), retry: TimeSpan.FromMinutes(10), expire: TimeSpan.FromDays(1), minTtl: TimeSpan.Zero);

    /// <summary>Answers with the IP addresses among some hosts. If all are names, it answers with the first one, because an alias must stand alone.</summary>
    public static List<DnsAnswer> OfHosts(Question question, IReadOnlyList<string> hosts)
    {
        var addresses = hosts.Select(ParseAddress).OfType<IPAddress>().Distinct().ToList();
        return addresses.Count > 0
            ? [.. addresses.Where(address => Asks(question, address)).Select(address => new DnsAnswer(new IPAddressResourceRecord(question.Name, address)))]
            : [.. hosts.Select(ParseName).OfType<Domain>().Take(1).Select(name => new DnsAnswer(new CanonicalNameResourceRecord(question.Name, name)))];
    }

    /// <summary>Answers with an SRV record for each instance. An IP address gets a name that encodes it, and an additional record for that name.</summary>
    public static List<DnsAnswer> OfServices(Question question, IEnumerable<ServiceEntry> entries)
    {
        List<DnsAnswer> answers = [];
        foreach (var entry in entries.DistinctBy(static entry => (entry.Address, entry.Instance.Port)))
        {
            var instance = entry.Instance;
            var weight = entry.Status == CheckStatus.Passing ? instance.PassingWeight : instance.WarningWeight;
            if (TargetOf(entry.Address) is var (target, additional))
            {
                var record = new ServiceResourceRecord(question.Name, priority: 1, (ushort)weight, (ushort)instance.Port, target);
                answers.Add(new DnsAnswer(record, additional));
            }
        }

        return answers;
    }

    /// <summary>Answers with an NS record for each host.</summary>
    public static List<DnsAnswer> OfNameServers(Question question, IEnumerable<string> hosts) =>
    [
        .. from target in hosts.Distinct().Select(TargetOf)
           where target is not null
           select new DnsAnswer(new NameServerResourceRecord(question.Name, target.Value.Name), target.Value.Additional),
    ];

    /// <summary>Answers with one PTR record. As in Consul, a node takes precedence over the services that have its address.</summary>
    public static List<DnsAnswer> OfOwners(Question question, IEnumerable<AddressOwner> owners) =>
    [
        .. owners.OrderBy(static owner => owner.Instance is not null)
            .Select(static owner => owner.Instance is { } instance ? $"{instance.Service}.service" : $"{owner.Node.Name}.node.{owner.Node.Datacenter}")
            .Select(static name => ParseName($"{name}.{ConsulName.Domain}")).OfType<Domain>().Take(1)
            .Select(name => new DnsAnswer(new ResourceRecord(question.Name, name.ToArray(), RecordType.PTR))),
    ];

    /// <summary>Decodes the address in a name that <see cref="OfServices"/> has made; null if the label holds none.</summary>
    public static string? DecodeAddress(string label) =>
        label.Length is 8 or 32 && label.All(char.IsAsciiHexDigit) ? new IPAddress(Convert.FromHexString(label)).ToString() : null;

    private static (Domain Name, IResourceRecord[] Additional)? TargetOf(string host)
    {
        var address = ParseAddress(host);
        var name = ParseName(address is null ? host : $"{Convert.ToHexStringLower(address.GetAddressBytes())}.addr.{ConsulName.Domain}");
        return name is null ? null : (name, address is null ? [] : [new IPAddressResourceRecord(name, address)]);
    }

    private static bool Asks(Question question, IPAddress address) =>
        question.Type == RecordType.ANY || question.Type == (address.AddressFamily == AddressFamily.InterNetwork ? RecordType.A : RecordType.AAAA);

    private static IPAddress? ParseAddress(string host) => IPAddress.TryParse(host, out var address) ? address : null;

    // The library does not check names, and would write a malformed message for a long or empty label.
    private static Domain? ParseName(string host)
    {
        var name = host.EndsWith('.') ? host[..^1] : host;
        return name.Length <= MaxNameLength && !name.AsSpan().ContainsAnyExcept(NameCharacters)
            && name.Split('.').All(static label => label.Length is > 0 and <= MaxLabelLength)
            ? new Domain(name)
            : null;
    }
}
