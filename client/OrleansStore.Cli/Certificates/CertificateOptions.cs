using System.CommandLine;
using System.Net;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Certificates;

/// <summary>Reads the names, hosts and lifetime of certificates from a command line.</summary>
internal static class CertificateOptions
{
    // The limit of a common name (RFC 5280), less one to match the limit of datacenter names.
    private const int MaxNameLength = 63;
    private const int MaxHostLength = 253;

    public static DefaultedOption<TimeSpan> Lifetime() => new(
        "--valid-for", "TIME", "How long the certificates are valid.", TimeSpan.FromDays(365), "365d", NewOption.Parser<TimeSpan?>(
            "--valid-for",
            "a time from 1s to 3650d",
            static text => DurationOption.TryParse(text, out var time) && time.TotalSeconds >= 1 && time.TotalDays <= 3650 ? time : null));

    /// <summary>Reads an option whose values have the form <c>NAME=HOST,HOST</c> or <c>NAME</c>.</summary>
    public static List<(string Name, string[] Hosts)> ReadHosts(ParseResult arguments, Option<string[]> option) =>
        [.. (arguments.GetValue(option) ?? []).Select(text => ParseHosts(option, text))];

    // The names become parts of file names.
    public static void CheckNames(Option option, IEnumerable<string> names, string punctuation)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in names)
        {
            if (name.Length is 0 or > MaxNameLength || !char.IsAsciiLetterOrDigit(name[0])
                || !name.All(each => char.IsAsciiLetterOrDigit(each) || punctuation.Contains(each, StringComparison.Ordinal)))
            {
                throw new UsageException(
                    $"{option.Name} has the invalid name '{name}'. A name has 1 to {MaxNameLength} ASCII letters, digits and {punctuation}, " +
                    "and starts with a letter or digit. Repeat the option for each name.");
            }

            if (!seen.Add(name))
            {
                throw new UsageException($"{option.Name} names {name} twice.");
            }
        }
    }

    private static (string Name, string[] Hosts) ParseHosts(Option option, string text)
    {
        var parts = text.Split('=', 2);
        string[] hosts = parts is [_, var list] ? [.. list.Split(',', StringSplitOptions.TrimEntries).Select(static host => host.Trim('[', ']'))] : [];
        return Array.Find(hosts, static host => !IsHost(host)) is { } invalid
            ? throw new UsageException($"{option.Name} {parts[0]} has the invalid host '{invalid}'. Give DNS names or IP addresses, without scheme or port.")
            : (parts[0], hosts);
    }

    private static bool IsHost(string host) => IPAddress.TryParse(host, out var address)
        ? !host.Contains(']', StringComparison.Ordinal) && (host.Contains(':', StringComparison.Ordinal) || address.ToString() == host)
        : host.Length <= MaxHostLength && !host.EndsWith('.')
            && Uri.CheckHostName(host.StartsWith("*.", StringComparison.Ordinal) ? host[2..] : host) == UriHostNameType.Dns;
}
