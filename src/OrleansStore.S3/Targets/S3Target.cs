using System.Globalization;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Targets;

/// <summary>The bucket, key and query of a request, from its target as it was sent. The server's own path has lost dot segments.</summary>
internal sealed class S3Target
{
    private S3Target(string rawPath, List<(string Name, string Value)> query, string? hostBucket)
    {
        (RawPath, Path, Query, HostBucket) = (rawPath, UriText.Decode(rawPath), query, hostBucket);
        Object = string.IsNullOrEmpty(hostBucket) ? ObjectName.Parse(Path) : new ObjectName(hostBucket, Path[1..]);
    }

    /// <summary>The path as it was sent.</summary>
    public string RawPath { get; }

    /// <summary>The decoded path.</summary>
    public string Path { get; }

    /// <summary>The bucket in the host name; empty if it has none, and null if its domain is unknown.</summary>
    public string? HostBucket { get; }

    /// <summary>The path as it would have been sent with the bucket in it.</summary>
    public string RawResource => string.IsNullOrEmpty(HostBucket) ? RawPath : $"/{HostBucket}{RawPath}";

    public ObjectName Object { get; }

    /// <summary>The decoded parameters in their order. One without a value has an empty value.</summary>
    public IReadOnlyList<(string Name, string Value)> Query { get; }

    /// <summary>The first value of a parameter; null if the query does not have it.</summary>
    public string? this[string name]
    {
        get
        {
            for (var i = 0; i < Query.Count; i++)
            {
                if (Query[i].Name == name)
                {
                    return Query[i].Value;
                }
            }

            return null;
        }
    }

    /// <exception cref="S3Exception">The target is not a path with valid escapes.</exception>
    public static S3Target Parse(string target, string? hostBucket = "")
    {
        // A client that talks to a proxy sends the whole URL (RFC 9112, section 3.2.2).
        if (!target.StartsWith('/'))
        {
            var scheme = target.IndexOf("://", StringComparison.Ordinal);
            var start = scheme < 0 ? -1 : target.IndexOf('/', scheme + 3);
            target = start >= 0 ? target[start..] : throw S3Error.InvalidUri.With("The target of the request must be a path, such as /BUCKET/KEY.");
        }

        var parts = target.Split('?', 2);
        return new S3Target(parts[0], parts.Length == 1 ? [] : UriText.DecodeQuery(parts[1]), hostBucket);
    }

    /// <summary>Returns a parameter that is a whole number in <c>[min, max]</c>; null if the query does not have it.</summary>
    public int? Number(string name, int min = 0, int max = int.MaxValue) =>
        this[name] is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? number
        : throw S3Error.InvalidArgument.With($"The parameter {name} is '{text}', but it must be a whole number from {min} to {max}.");
}
