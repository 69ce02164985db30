using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.Tokens;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Http.Authentication;

/// <summary>Validates the bearer token of a request with ASP.NET Core's <see cref="JwtBearerHandler"/>.</summary>
/// <remarks>The handler has services of its own, so it neither needs nor changes the authentication of an application that embeds the facade.</remarks>
internal sealed class OpenIdValidator : IDisposable
{
    private static readonly AuthenticationScheme Scheme = new(JwtBearerDefaults.AuthenticationScheme, displayName: null, typeof(JwtBearerHandler));

    // Only asymmetric algorithms, so that a public key can never serve as a shared secret.
    private static readonly string[] Algorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    private readonly OpenIdOptions _options;
    private readonly ServiceProvider _services;

    public OpenIdValidator(OpenIdOptions options, IssuerKeys keys)
    {
        _options = options;
        var issuer = IssuerUrl.Normalize(options.Issuer);
        _services = new ServiceCollection().AddLogging().AddAuthentication().AddJwtBearer(bearer =>
        {
            (bearer.MapInboundClaims, bearer.SaveToken) = (false, false);
            bearer.TokenValidationParameters = new()
            {
                ValidIssuers = [issuer, $"{issuer}/"],
                ValidAudience = options.Audience,
                ValidAlgorithms = Algorithms,
                ClockSkew = TimeSpan.FromMinutes(1),

                // A key in PEM format has no id.
                IssuerSigningKeyResolver = (_, _, id, _) =>
                    Array.FindAll(keys.Current, key => string.IsNullOrEmpty(id) || key.KeyId is null || key.KeyId == id),
            };
        }).Services.BuildServiceProvider();
    }

    public async Task<AuthenticateResult> ValidateAsync(HttpContext http)
    {
        var handler = _services.GetRequiredService<JwtBearerHandler>();
        await handler.InitializeAsync(Scheme, http);
        return await handler.AuthenticateAsync();
    }

    /// <summary>Explains a failure to the caller. The library's own messages can quote the token.</summary>
    public string Describe(Exception? failure) => failure switch
    {
        SecurityTokenExpiredException => "The OpenID token has expired.",
        SecurityTokenNotYetValidException => "The OpenID token is not valid yet. Check the clocks of the issuer and the store.",
        SecurityTokenNoExpirationException => "The OpenID token must have the claim exp.",
        SecurityTokenInvalidAudienceException => $"The audience of the OpenID token must include '{_options.Audience}'.",
        SecurityTokenInvalidIssuerException => $"The issuer of the OpenID token must be '{_options.Issuer}'.",
        SecurityTokenInvalidSignatureException => $"The OpenID token is not signed with RSA or ECDSA by a key of the issuer '{_options.Issuer}'.",
        _ => "The OpenID token is malformed.",
    };

    public void Dispose() => _services.Dispose();
}
