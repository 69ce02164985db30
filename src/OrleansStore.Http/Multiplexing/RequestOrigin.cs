using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using OrleansStore.Http.Listening;

namespace OrleansStore.Http.Multiplexing;

/// <summary>The parts of the upgrade request that every request of the connection inherits: its address, its certificate and its credential.</summary>
/// <remarks>The credential is authenticated again for each request, so a revocation or an expiry takes effect as it does for plain HTTP.</remarks>
internal sealed class RequestOrigin
{
    private static readonly string[] CredentialHeaders = ["Authorization", "Cookie", HeaderNames.Console];

    private readonly StringValues[] _credentials;

    public RequestOrigin(HttpContext upgrade)
    {
        _credentials = [.. CredentialHeaders.Select(name => upgrade.Request.Headers[name])];
        (Scheme, TraceIdentifier) = (upgrade.Request.Scheme, upgrade.TraceIdentifier);
        Features.Set<IHttpConnectionFeature>(new HttpConnectionFeature { RemoteIpAddress = upgrade.Connection.RemoteIpAddress });
        Features.Set<IServiceProvidersFeature>(new ServiceProvidersFeature { RequestServices = upgrade.RequestServices });
        Features.Set(upgrade.Features.Get<PresentedCertificate>());
        Features.Set(upgrade.Features.Get<ConnectionEntry>());
    }

    /// <summary>The features of the connection. They are not changed after the constructor, so all requests can read them.</summary>
    public FeatureCollection Features { get; } = new();

    public string Scheme { get; }

    public string TraceIdentifier { get; }

    /// <summary>Replaces any credential in a frame, because a proxy that sets or removes credentials sees only the upgrade request.</summary>
    public void ApplyCredential(IHeaderDictionary headers)
    {
        for (var i = 0; i < CredentialHeaders.Length; i++)
        {
            // An empty value removes the header.
            headers[CredentialHeaders[i]] = _credentials[i];
        }
    }
}
