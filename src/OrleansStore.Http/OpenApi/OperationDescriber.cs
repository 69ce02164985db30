using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
using OrleansStore.Contract;

namespace OrleansStore.Http.OpenApi;

/// <summary>Adds the parameters, the headers and the bodies without a JSON type to an operation of the OpenAPI document.</summary>
internal sealed class OperationDescriber : IOpenApiOperationTransformer
{
    public Task TransformAsync(OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        var metadata = context.Description.ActionDescriptor.EndpointMetadata;
        var parameters = metadata.OfType<ApiParameter>().ToLookup(static parameter => parameter.In == ApiLocation.ResponseHeader);
        operation.Parameters = [.. parameters[false].Select(parameter => new OpenApiParameter
        {
            Name = parameter.Name,
            Description = parameter.Description,
            In = Enum.Parse<ParameterLocation>(parameter.In.ToString()),
            Required = parameter.IsRequired,
            Schema = SchemaOf(parameter, context.Document!),
        })];
        var route = metadata.OfType<Route>().Single();
        operation.Security = SecuritySchemes.Of(route.Entry, context.Document!);
        if (metadata.OfType<ApiBody>().Any(static body => body.Json is null))
        {
            var content = new Dictionary<string, IOpenApiMediaType> { [Texts.DefaultContentType] = BodyOf(Texts.DefaultContentType) };
            operation.RequestBody = new OpenApiRequestBody { Content = content };
        }

        foreach (var (key, response) in operation.Responses!)
        {
            var status = int.Parse(key, CultureInfo.InvariantCulture);
            ApiParameter[] headers = status switch
            {
                StatusCodes.Status401Unauthorized => [ApiParameters.Challenge],
                StatusCodes.Status405MethodNotAllowed => [ApiParameters.Allow],
                StatusCodes.Status412PreconditionFailed => [.. parameters[true].Intersect([ApiParameters.ETag])],
                StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable => [ApiParameters.RetryAfter],
                _ => status < StatusCodes.Status400BadRequest ? [.. parameters[true]] : [],
            };
            ((OpenApiResponse)response).Headers = headers.Prepend(ApiParameters.RequestIdHeader).ToDictionary(header => header.Name, Share);
            if (response.Content?.ContainsKey(Texts.ProblemJson) == true)
            {
                response.Content[Texts.ProblemJson] = new OpenApiMediaType { Schema = new OpenApiSchemaReference(nameof(ProblemAnswer), context.Document) };
            }

            if (metadata.OfType<ApiResponse>().FirstOrDefault(each => each.Status == status) is { ContentType: { } contentType }
                && !HttpMethods.IsHead(context.Description.HttpMethod!))
            {
                response.Content![contentType] = BodyOf(contentType);
            }
        }

        return Task.CompletedTask;

        IOpenApiHeader Share(ApiParameter header)
        {
            var shared = new OpenApiHeader { Description = header.Description, Schema = SchemaOf(header, context.Document!) };
            context.Document!.AddComponent<IOpenApiHeader>(header.Name, shared);
            return new OpenApiHeaderReference(header.Name, context.Document);
        }
    }

    // OpenAPI 3.1 needs no schema for bytes, but generators send and expect JSON unless they find this format.
    private static OpenApiMediaType BodyOf(string contentType) => new()
    {
        Schema = new OpenApiSchema
        {
            Type = contentType == Texts.Json ? JsonSchemaType.Object : JsonSchemaType.String,
            Format = contentType == Texts.DefaultContentType ? "binary" : null,
            AdditionalProperties = contentType == Texts.Json ? new OpenApiSchema() : null,
        },
    };

    private static OpenApiSchema SchemaOf(ApiParameter parameter, OpenApiDocument document)
    {
        using var json = new MemoryStream(Encoding.UTF8.GetBytes($"{{{parameter.Schema.Replace('\'', '"')}}}"));
        return OpenApiModelFactory.Load<OpenApiSchema>(json, OpenApiSpecVersion.OpenApi3_1, "json", document, out _)
            ?? throw new InvalidOperationException($"The schema of the parameter {parameter.Name} is invalid.");
    }
}
