using System.Net;
using OrleansStore.S3.Authentication;

namespace OrleansStore.Silo.Settings;

/// <summary>The S3 front of one datacenter.</summary>
/// <param name="Address">Where it listens.</param>
/// <param name="RootKey">The key that has all rights; null if only the keys of users are accepted.</param>
/// <param name="Domains">The host names of the server.</param>
/// <param name="PublicBuckets">The names and prefixes of the buckets that may be public.</param>
internal sealed record S3Settings(IPEndPoint Address, S3RootKey? RootKey, IReadOnlyList<string> Domains, IReadOnlyList<string> PublicBuckets);
