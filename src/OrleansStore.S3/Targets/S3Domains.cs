using System.Net;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.S3.Targets;

/// <summary>Finds the bucket in a host name.</summary>
/// <param name="names">The host names of the server itself.</param>
internal sealed class S3Domains(IEnumerable<string> names)
{
    private const int MaxBucketLength = 63;

    // The longest comes first, because one name may lie below another.
    private readonly string[] _suffixes = [.. names.Select(static name => "." + Normalize(name)).OrderByDescending(static suffix => suffix.Length)];

    /// <summary>Returns the host as it was sent, without its port. <see cref="HttpRequest.Host"/> would decode an international name, or throw.</summary>
    public static string HostOf(HttpContext http) => new HostString(http.Request.Headers.Host.ToString()).Host;

    /// <summary>Returns the buckets that a host name of an unknown domain could begin with.</summary>
    public static IEnumerable<string> CandidatesOf(string host) => Enumerable.Range(0, Math.Min(host.Length, MaxBucketLength + 1))
        .Where(end => host[end] == '.').Select(end => Normalize(host[..end])).Where(ObjectName.IsValidBucket);

    /// <summary>Returns the bucket of a host without a port; empty if the host is the server itself, and null if its domain is unknown.</summary>
    public string? BucketOf(string host)
    {
        host = Normalize(host);
        if (!host.Contains('.') || IPAddress.TryParse(host, out _))
        {
            return "";
        }

        var dotted = "." + host;
        return Array.Find(_suffixes, suffix => dotted.EndsWith(suffix, StringComparison.Ordinal)) is { } own ? host[..Math.Max(0, host.Length - own.Length)]
            : host.Split('.') is [var label, "localhost"] && ObjectName.IsValidBucket(label) ? label
            : null;
    }

    private static string Normalize(string host) => host.TrimEnd('.').ToLowerInvariant();
}
