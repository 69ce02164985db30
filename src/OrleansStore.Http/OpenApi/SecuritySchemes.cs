using Microsoft.OpenApi;
using OrleansStore.Http.Authentication;

namespace OrleansStore.Http.OpenApi;

/// <summary>Describes the ways to authenticate in the OpenAPI document.</summary>
internal static class SecuritySchemes
{
    private static readonly Dictionary<string, OpenApiSecurityScheme> All = new()
    {
        ["token"] = new() { Type = SecuritySchemeType.Http, Scheme = "bearer", Description = "A token of the store, or of its OpenID Connect issuer." },
        ["login"] = new()
        {
            Type = SecuritySchemeType.ApiKey,
            In = ParameterLocation.Cookie,
            Name = LoginCookie.Name,
            Description = $"The cookie from `POST /v1/login`. A change also needs the header `{HeaderNames.Console}: 1`.",
        },
    };

    /// <summary>Returns the alternatives for an operation. An empty alternative means that the store may serve it without a credential.</summary>
    public static List<OpenApiSecurityRequirement> Of(RouteEntry entry, OpenApiDocument document)
    {
        List<OpenApiSecurityRequirement> alternatives = [];
        if (entry == RouteEntry.Open)
        {
            return alternatives;
        }

        foreach (var (name, scheme) in All)
        {
            document.AddComponent<IOpenApiSecurityScheme>(name, scheme);
            alternatives.Add(new() { [new OpenApiSecuritySchemeReference(name, document)] = [] });
        }

        return entry is RouteEntry.Authenticated or RouteEntry.Administrator ? alternatives : [.. alternatives, []];
    }
}
