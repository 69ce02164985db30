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

    /// <summary>The buckets of the default keyspace that an ACL or a policy may make public. A name that ends with <c>*</c> is a prefix.</summary>
    public IReadOnlyList<string> PublicBuckets { get; init; } = [];

    /// <summary>Whether this datacenter encrypts at rest.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>How long a request to the store may make no progress. It covers an election, and is below the read timeouts of the common clients.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    public bool MayPublish(string bucket) =>
        PublicBuckets.Any(name => name is [.. var prefix, '*'] ? bucket.StartsWith(prefix, StringComparison.Ordinal) : bucket == name);
}
