using System.Globalization;
using System.Net;

namespace OrleansStore.Storage.Postgres;

/// <summary>One server of a connection string.</summary>
/// <param name="Name">A host name, an address, or the folder of a Unix socket.</param>
/// <param name="Port">The port.</param>
internal sealed record PostgresHost(string Name, int Port)
{
    public bool IsSocket => Path.IsPathRooted(Name) || Name.StartsWith('@');

    /// <summary>Whether a connection to it stays on this machine.</summary>
    public bool IsLocal => IsSocket || Name.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(Name, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Parses <c>name</c>, <c>name:port</c>, <c>::1</c> or <c>[::1]:port</c>.</summary>
    /// <exception cref="FormatException">The port is not a number.</exception>
    /// <exception cref="OverflowException">The port is too large.</exception>
    public static PostgresHost Parse(string text, int defaultPort)
    {
        var colon = text.LastIndexOf(':');
        var hasPort = colon > 0 && !Path.IsPathRooted(text) && (text.IndexOf(':', StringComparison.Ordinal) == colon || text[colon - 1] == ']');
        return hasPort ? new(text[..colon], ushort.Parse(text.AsSpan(colon + 1), CultureInfo.InvariantCulture)) : new(text, defaultPort);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Name}:{Port}");
}
