using OrleansStore.Http;
using OrleansStore.S3.Authentication;

namespace OrleansStore.S3;

/// <summary>The settings of one S3 front.</summary>
/// <param name="RootKey">The key that has all rights; null if only the keys of users are accepted.</param>
/// <param name="Limits">The limits of all fronts.</param>
internal sealed record S3Options(S3RootKey? RootKey, HttpFacadeOptions Limits)
{
    /// <summary>The host names of the server. A name below one of them is that of a bucket.</summary>
    public IReadOnlyList<string> Domains { get; init; } = [];

    /// <summary>How long a request to the store may make no progress. It covers an election, and is below the read timeouts of the common clients.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);
}
