using System.Globalization;

namespace OrleansStore;

/// <summary>The token of a watch that has not reached its <see cref="WatchRequest.FromRevision"/> yet, such as <c>rev.42</c>.</summary>
/// <remarks>No other token contains a dot. Earlier releases refuse this one, so they cannot mistake such a watch for one that starts now.</remarks>
internal static class RevisionToken
{
    private const string Prefix = "rev.";

    /// <summary>Returns the token of a watch whose first revision is <paramref name="first"/>.</summary>
    public static string Of(Revision first) => $"{Prefix}{first}";

    /// <summary>Returns the token that a request starts from; null if it starts now.</summary>
    public static string? StartOf(WatchRequest request) => request.From ?? (request.FromRevision == Revision.None ? null : Of(request.FromRevision));

    /// <summary>Replaces such a token in a request with its revision. Other requests are returned unchanged.</summary>
    public static WatchRequest Resolve(WatchRequest request) => request.From?.StartsWith(Prefix, StringComparison.Ordinal) == true
        && ulong.TryParse(request.From.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var first) && first > 0
        ? request with { From = null, Initial = false, FromRevision = new Revision(first) }
        : request;
}
