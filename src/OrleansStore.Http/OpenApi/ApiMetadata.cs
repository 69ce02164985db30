using Microsoft.AspNetCore.Builder;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.OpenApi;

/// <summary>A successful response of an operation.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Description">The meaning of the status.</param>
/// <param name="Json">The type of the JSON body, or null if there is none.</param>
/// <param name="ContentType">The content type of any other body, or null if there is none.</param>
internal sealed record ApiResponse(int Status, string Description, Type? Json, string? ContentType);

/// <summary>The request body of an operation.</summary>
/// <param name="Json">The type of the JSON body, or null for arbitrary bytes.</param>
/// <param name="IsRequired">Whether an empty body is refused.</param>
internal sealed record ApiBody(Type? Json, bool IsRequired);

/// <summary>Adds the endpoint metadata from which the OpenAPI document is generated.</summary>
internal static class ApiMetadata
{
    /// <summary>Declares parameters, request headers and response headers.</summary>
    public static IEndpointConventionBuilder With(this IEndpointConventionBuilder endpoint, params ApiParameter[] parameters) =>
        endpoint.WithMetadata([.. parameters]);

    /// <summary>Declares the request body. A null type stands for arbitrary bytes.</summary>
    public static IEndpointConventionBuilder Body(this IEndpointConventionBuilder endpoint, Type? json, bool isRequired = true) =>
        endpoint.WithMetadata(new ApiBody(json, isRequired), ProblemTypes.ValueTooLarge, ProblemTypes.UnsupportedEncoding);

    /// <summary>Declares a response with a JSON body.</summary>
    public static IEndpointConventionBuilder Returns<T>(this IEndpointConventionBuilder endpoint, int status = 200, string description = "OK.") =>
        endpoint.WithMetadata(new ApiResponse(status, description, typeof(T), null));

    /// <summary>Declares a response without a JSON body.</summary>
    public static IEndpointConventionBuilder Returns(this IEndpointConventionBuilder endpoint, int status, string description, string? contentType = null) =>
        endpoint.WithMetadata(new ApiResponse(status, description, null, contentType));

    /// <summary>Declares the errors that do not already follow from the route, the parameters or the body.</summary>
    public static IEndpointConventionBuilder Fails(this IEndpointConventionBuilder endpoint, params ProblemType[] problems) =>
        endpoint.WithMetadata([.. problems]);
}
