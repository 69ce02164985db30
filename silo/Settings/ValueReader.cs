using System.Globalization;
using System.Net;
using OrleansStore.Datacenters.Links;
using OrleansStore.Http;
using OrleansStore.Storage;

namespace OrleansStore.Silo.Settings;

/// <summary>Parses single values. An invalid value is recorded as an error, with its source and text, and is treated as absent.</summary>
/// <param name="raw">The raw values. Errors are added to this object.</param>
internal sealed class ValueReader(RawSettings raw)
{
    private const int MaxReservePercent = 50;

    /// <summary>A text that is not empty.</summary>
    public string? Text(SettingDefinition definition) => Read(definition, "must not be empty", text => text.Length > 0 ? text : null);

    /// <summary>A whole number.</summary>
    public int? Number(SettingDefinition definition) =>
        Read(definition, "must be a whole number", text => TryNumber(text, out var number) ? number : (int?)null);

    /// <summary>The free space to reserve on a volume, as a size or a percentage. The reserve never exceeds half of the volume.</summary>
    /// <remarks>A number without a unit is refused, because it could mean either.</remarks>
    public StorageOptions? Reserve(SettingDefinition definition) => Read(
        definition,
        "must be a size such as 500MB or 2GiB, or a percentage of the volume from 0% to 50%",
        text => text.EndsWith('%') && TryNumber(text[..^1], out var percent) && percent <= MaxReservePercent
            ? new StorageOptions { ReservePercent = percent, MinReserveBytes = 0, MaxReserveBytes = long.MaxValue, MaxReservePercent = MaxReservePercent }
            : text.Any(char.IsAsciiLetter) && ByteSize.TryParse(text, out var bytes)
            ? new StorageOptions { ReservePercent = 0, MinReserveBytes = bytes, MaxReserveBytes = bytes, MaxReservePercent = MaxReservePercent }
            : null);

    /// <summary>A number of bytes with its unit.</summary>
    public long? Size(SettingDefinition definition) => Read(definition, "must be a size such as 512M or 8GB", text =>
        ByteSize.TryParse(text, out var bytes) ? bytes : (long?)null);

    public long? Size(SettingDefinition definition, long minKiB) => Read(definition, $"must be a size such as 512M, of at least {minKiB}KiB", text =>
        ByteSize.TryParse(text, out var bytes) && bytes >= minKiB << 10 ? bytes : (long?)null);

    /// <summary>A whole number with a unit of time, or 0.</summary>
    public TimeSpan? Duration(SettingDefinition definition, TimeSpan max) => Read(
        definition,
        $"must be 0, or a duration such as 30s, 10m or 1h, of at most {Durations.Format(max)}",
        text => text == "0" ? TimeSpan.Zero : Durations.Parse(text, max));

    /// <summary>A whole number with a unit of time, in a range.</summary>
    public TimeSpan? Duration(SettingDefinition definition, TimeSpan min, TimeSpan max) => Read(
        definition,
        $"must be a duration such as 30s, 10m or 1h, from {Durations.Format(min)} to {Durations.Format(max)}",
        text => Durations.Parse(text, max) is { } length && length >= min ? length : (TimeSpan?)null);

    /// <summary>The first of several adjacent ports.</summary>
    public int? FirstPort(SettingDefinition definition, int count, int min)
    {
        var max = IPEndPoint.MaxPort - count + 1;
        return Read(definition, $"must be a port in [{min}, {max}]", text => TryNumber(text, out var port) && port >= min && port <= max ? port : (int?)null);
    }

    /// <summary>True or false; false if absent.</summary>
    public bool Switch(SettingDefinition definition) =>
        Read(definition, "must be true or false", text => bool.TryParse(text, out var value) ? value : (bool?)null) ?? false;

    /// <summary>One of the names of an enumeration, in any case.</summary>
    public T? OneOf<T>(SettingDefinition definition)
        where T : struct, Enum
    {
        var names = Enum.GetNames<T>();
        return Read(
            definition,
            $"must be one of {string.Join(", ", names).ToLowerInvariant()}",
            text => names.Contains(text, StringComparer.OrdinalIgnoreCase) ? Enum.Parse<T>(text, ignoreCase: true) : (T?)null);
    }

    /// <summary>The address of an HTTP server.</summary>
    public Uri? Origin(SettingDefinition definition) => Read(
        definition,
        "must be an http or https address without a path, such as https://dc1.example.com",
        text => Uri.TryCreate(text, UriKind.Absolute, out var address) && (address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps)
            && address.Host.Length is > 0 and <= 255
            && address.PathAndQuery == "/" && address.Fragment.Length == 0 && address.UserInfo.Length == 0 ? address : null);

    /// <summary>The origins of web pages, separated by commas.</summary>
    public string[]? WebOrigins(SettingDefinition definition) => Read(
        definition,
        "must be *, or http or https addresses without a path, separated by commas, such as https://app.example.com,http://localhost:3000",
        static text => text.Split(',', StringSplitOptions.TrimEntries) is var origins && new HttpFacadeOptions { CorsOrigins = origins }.FindErrors().Count == 0
            ? origins
            : null);

    /// <summary>Host names, separated by commas.</summary>
    public string[]? HostNames(SettingDefinition definition) => Read(
        definition,
        "must be host names without a scheme or port, separated by commas, such as store.example.com,*.internal",
        static text => text.Split(',', StringSplitOptions.TrimEntries) is var names && new HttpFacadeOptions { AllowedHosts = names }.FindErrors().Count == 0
            ? names
            : null);

    /// <summary>Networks in CIDR notation. A short form such as <c>10/8</c> is refused, because the parser would read it as another network.</summary>
    public IPNetwork[]? Networks(SettingDefinition definition) => Read(
        definition,
        "must be networks with the length of their prefix, separated by commas, such as 10.0.0.0/8,192.168.1.7/32,fd00::/8",
        static text => text.Split(',', StringSplitOptions.TrimEntries) is var parts
            && Array.TrueForAll(parts, static part => IPNetwork.TryParse(part, out var network) && (part.Contains(':') || network.ToString() == part))
            ? Array.ConvertAll(parts, static part => IPNetwork.Parse(part))
            : null);

    /// <summary>Where to serve HTTP; port 0 is any free one.</summary>
    public IPEndPoint? Address(SettingDefinition definition) => Read(
        definition,
        "must be ADDRESS:PORT with an IP address or localhost, such as 127.0.0.1:5101 or [::]:5101",
        text => !PeerEndpoint.TryParse(text, out var endpoint) ? null
            : endpoint.Host == "localhost" ? new IPEndPoint(IPAddress.Loopback, endpoint.Port)
            : IPAddress.TryParse(endpoint.Host, out var address) ? new IPEndPoint(address, endpoint.Port)
            : null);

    /// <summary>Where to listen for peers.</summary>
    public PeerEndpoint? Endpoint(SettingDefinition definition) => Read(definition, "must be HOST:PORT with a port in [1, 65535]", ParseEndpoint);

    /// <summary>Endpoints, separated by commas.</summary>
    public PeerEndpoint[]? Endpoints(SettingDefinition definition) => Read(
        definition,
        "must be HOST:PORT with a port in [1, 65535], or several separated by commas",
        static text => Array.ConvertAll(text.Split(',', StringSplitOptions.TrimEntries), ParseEndpoint) is var parts && !parts.Contains(null)
            ? Array.ConvertAll(parts, static part => part!.Value)
            : null);

    /// <summary>A whole number from 1 to a limit.</summary>
    public int? Count(SettingDefinition definition, int max) =>
        Read(definition, $"must be a whole number from 1 to {max}", text => TryNumber(text, out var count) && count >= 1 && count <= max ? count : (int?)null);

    /// <summary>Names and endpoints, separated by commas.</summary>
    public IReadOnlyDictionary<string, PeerEndpoint> Peers(SettingDefinition definition)
    {
        var peers = new Dictionary<string, PeerEndpoint>();
        foreach (var (name, endpoint) in Pairs(definition))
        {
            if (!peers.TryAdd(name, endpoint))
            {
                raw.Errors.Add($"{raw.Find(definition)!.Value.Source} names {name} twice: {peers[name]} and {endpoint}.");
            }
        }

        return peers;
    }

    /// <summary>Names and endpoints, separated by commas; a name may come again with another endpoint.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<PeerEndpoint>> Gateways(SettingDefinition definition)
    {
        var gateways = new Dictionary<string, IReadOnlyList<PeerEndpoint>>();
        foreach (var (name, endpoint) in Pairs(definition))
        {
            gateways[name] = [.. gateways.GetValueOrDefault(name) ?? [], endpoint];
        }

        return gateways;
    }

    /// <summary>An address of this machine.</summary>
    public IPAddress? IpAddress(SettingDefinition definition) =>
        Read(
            definition,
            "must be an IP address of this machine, such as 10.0.1.1",
            text => IPAddress.TryParse(text, out var address) && !IPAddress.Any.Equals(address) && !IPAddress.IPv6Any.Equals(address) ? address : null);

    private IEnumerable<KeyValuePair<string, PeerEndpoint>> Pairs(SettingDefinition definition)
    {
        if (raw.Find(definition) is not { } value)
        {
            yield break;
        }

        foreach (var part in value.Text.Split(',', StringSplitOptions.TrimEntries))
        {
            var equals = part.IndexOf('=', StringComparison.Ordinal);
            if (equals > 0 && ParseEndpoint(part[(equals + 1)..]) is { } endpoint)
            {
                yield return KeyValuePair.Create(part[..equals], endpoint);
            }
            else
            {
                raw.Errors.Add($"{value.Source} has the invalid entry \"{part}\". Each entry must be NAME=HOST:PORT with a port in [1, 65535].");
            }
        }
    }

    private static PeerEndpoint? ParseEndpoint(string text) => PeerEndpoint.TryParse(text, out var endpoint) && endpoint.Port > 0 ? endpoint : null;

    private static bool TryNumber(string text, out int number) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    private T? Read<T>(SettingDefinition definition, string rule, Func<string, T?> parse)
    {
        if (raw.Find(definition) is not { } value)
        {
            return default;
        }

        var result = parse(value.Text);
        if (result is null)
        {
            raw.Errors.Add($"{value} is not valid: it {rule}.");
        }

        return result;
    }
}
