using System.Globalization;

namespace OrleansStore.Consul.Dns;

/// <summary>A parsed name in the domain <c>consul</c>, or of a reverse lookup.</summary>
/// <param name="Kind">The kind of lookup.</param>
/// <param name="Subject">The name of the service or node, or the address in hexadecimal.</param>
internal sealed record ConsulName(NameKind Kind, string Subject = "")
{
    public const string Domain = "consul";

    /// <summary>The tag that instances must have; null for any.</summary>
    public string? Tag { get; init; }

    /// <summary>The datacenter of the instances, as the store spells it; null for all.</summary>
    public string? Datacenter { get; init; }

    /// <summary>Parses a name in any case.</summary>
    /// <param name="name">The name without a final dot.</param>
    /// <param name="datacenters">The names of the store's datacenters.</param>
    public static ConsulName Parse(string name, IEnumerable<string> datacenters)
    {
        var all = name.ToLowerInvariant().Split('.');
        if (all is not [.. var labels, Domain])
        {
            return ParseReverse([.. Enumerable.Reverse(all)]);
        }

        var datacenter = labels is [.., var last] ? datacenters.FirstOrDefault(each => each.Equals(last, StringComparison.OrdinalIgnoreCase)) : null;
        return (datacenter is null ? ParseLookup(labels) : ParseLookup(labels[..^1])) with { Datacenter = datacenter };
    }

    private static ConsulName ParseReverse(string[] labelsFromRoot) => labelsFromRoot switch
    {
        ["arpa", "in-addr", .. { Length: 4 } bytes] when bytes.All(static each => byte.TryParse(each, NumberStyles.None, null, out _)) =>
            new(NameKind.Reverse, Convert.ToHexString(Array.ConvertAll(bytes, static each => byte.Parse(each, CultureInfo.InvariantCulture)))),
        ["arpa", "ip6", .. { Length: 32 } digits] when digits.All(static each => each is [var digit] && char.IsAsciiHexDigit(digit)) =>
            new(NameKind.Reverse, string.Concat(digits)),
        _ => new(NameKind.Foreign),
    };

    private static ConsulName ParseLookup(string[] labels) => labels switch
    {
        [] or ["service" or "node" or "addr" or "_tcp"] or [['_', ..], "service"] => new(NameKind.Parent),

        // RFC 2782. Consul takes the protocol for a tag, unless it is TCP.
        [['_', .. var name], ['_', .. var tag]] => new(NameKind.Service, name) { Tag = tag == "tcp" ? null : tag },
        [['_', ..], ['_', ..], "service"] => ParseLookup(labels[..^1]),
        [.. var tag, var name, "service"] => new(NameKind.Service, name) { Tag = tag.Length == 0 ? null : string.Join('.', tag) },
        [.. var node, "node"] => new(NameKind.Node, string.Join('.', node)),
        [var hexadecimal, "addr"] => new(NameKind.Address, hexadecimal),
        [.., "query" or "connect" or "ingress" or "virtual"] => new(NameKind.Unsupported),
        _ => new(NameKind.Unknown),
    };
}
