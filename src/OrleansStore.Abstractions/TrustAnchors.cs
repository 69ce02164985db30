using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore;

/// <summary>Validates certificates against authorities that may be intermediate ones. The platform trusts only chains that end at a self-signed root.</summary>
internal static class TrustAnchors
{
    private const X509ChainStatusFlags NoRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    public static bool IsRoot(X509Certificate2 authority) => authority.SubjectName.RawData.AsSpan().SequenceEqual(authority.IssuerName.RawData);

    /// <summary>Returns a text that stays the same when an authority is issued again with its name and key.</summary>
    public static string IdentityOf(X509Certificate2 authority) => $"{authority.GetPublicKeyString()} {authority.Subject}";

    /// <summary>Returns the errors of a handshake that remain if the intermediate authorities of its policy are trusted too.</summary>
    public static SslPolicyErrors Review(X509Chain? chain, SslPolicyErrors errors, DateTimeOffset now) =>
        errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) && chain is { ChainElements.Count: > 0 }
        && Verify([.. chain.ChainElements.Select(static each => each.Certificate)], chain.ChainPolicy, now).Status == X509ChainStatusFlags.NoError
            ? errors & ~SslPolicyErrors.RemoteCertificateChainErrors
            : errors;

    /// <summary>Checks that a certificate descends from any authority in the custom trust store of a policy.</summary>
    /// <param name="presented">The certificate, followed by its intermediate certificates.</param>
    /// <param name="policy">The authorities and the required usage. It is not changed.</param>
    /// <param name="now">The time at which the chain must be valid.</param>
    /// <returns>The errors and, if there are none, the earliest expiry in the chain.</returns>
    public static (X509ChainStatusFlags Status, DateTimeOffset ValidUntil) Verify(X509Certificate2[] presented, X509ChainPolicy policy, DateTimeOffset now)
    {
        var anchors = policy.CustomTrustStore;
        using var chain = new X509Chain { ChainPolicy = policy.Clone() };
        (chain.ChainPolicy.VerificationTime, chain.ChainPolicy.VerificationTimeIgnored) = (now.UtcDateTime, false);

        // Our copy of an authority decides. The sender's copy may be older, or lack its constraints.
        var known = anchors.Select(IdentityOf).ToHashSet();
        chain.ChainPolicy.ExtraStore.Clear();
        chain.ChainPolicy.ExtraStore.AddRange(presented.Skip(1).Where(each => !known.Contains(IdentityOf(each))).Concat(anchors).ToArray());
        var isRooted = chain.Build(presented[0]);
        var path = chain.ChainElements.Select(static each => each.Certificate).ToList();
        try
        {
            var status = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, each) => all | each.Status);
            var top = path.FindLastIndex(each => anchors.Any(anchor => anchor.RawDataMemory.Span.SequenceEqual(each.RawDataMemory.Span)));
            if (top < (isRooted ? 0 : 1))
            {
                return (status | X509ChainStatusFlags.PartialChain, default);
            }

            // Some platforms do not check the dates of the last certificate of a partial chain.
            var end = path.Take(top + 1).Min(static each => each.NotAfter.ToUniversalTime());
            var isCurrent = path[top].NotBefore.ToUniversalTime() <= now.UtcDateTime && now.UtcDateTime <= end;
            return ((status & ~NoRoot) | (isCurrent ? X509ChainStatusFlags.NoError : X509ChainStatusFlags.NotTimeValid), end);
        }
        finally
        {
            path.ForEach(static each => each.Dispose());
        }
    }
}
