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
            var (instance, address) = (entry.Instance, ParseAddress(entry.Address));
            var target = ParseName(address is null ? entry.Address : $"{Convert.ToHexStringLower(address.GetAddressBytes())}.addr.{ConsulName.Domain}");
            var weight = entry.Status == CheckStatus.Passing ? instance.PassingWeight : instance.WarningWeight;
            if (target is not null)
            {
                var record = new ServiceResourceRecord(question.Name, priority: 1, (ushort)weight, (ushort)instance.Port, target);
                answers.Add(new DnsAnswer(record, address is null ? [] : [new IPAddressResourceRecord(target, address)]));
            }
        }

        return answers;
    }

    /// <summary>Decodes the address in a name that <see cref="OfServices"/> has made; null if the label holds none.</summary>
    public static string? DecodeAddress(string label) =>
        label.Length is 8 or 32 && label.All(char.IsAsciiHexDigit) ? new IPAddress(Convert.FromHexString(label)).ToString() : null;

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
