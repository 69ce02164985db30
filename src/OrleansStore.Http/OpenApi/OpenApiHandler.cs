using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.OpenApi;
using OrleansStore.Contract;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.OpenApi;

/// <summary>GET and HEAD of the OpenAPI 3.1 document. The first request generates it, so the generator is not loaded at start-up.</summary>
/// <param name="endpoints">Returns the endpoints to describe.</param>
internal sealed class OpenApiHandler(Func<IEnumerable<Endpoint>> endpoints)
{
    private const string DocumentName = "v1";

    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Lazy<Task<byte[]>> _document = new(() => GenerateAsync(endpoints()));

    public async Task HandleAsync(Exchange exchange) => await Reply.BytesAsync(exchange, StatusCodes.Status200OK, Texts.Json, await _document.Value);

    // The generator gets its own services, so it needs none from the host and does not touch the host's own documents.
    private static async Task<byte[]> GenerateAsync(IEnumerable<Endpoint> endpoints)
    {
        var schemas = new SchemaDescriber();
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddOpenApi(DocumentName, options =>
            {
                options.CreateSchemaReferenceId = SchemaDescriber.NameOf;
                options.AddSchemaTransformer(schemas).AddOperationTransformer(new OperationDescriber());
            })
            .AddSingleton<IHostEnvironment>(new HostingEnvironment { ApplicationName = "OrleansStore" })
            .AddSingleton<IApiDescriptionGroupCollectionProvider>(new EndpointDescriptions(endpoints))
            .ConfigureHttpJsonOptions(static json =>
            {
                json.SerializerOptions.TypeInfoResolver = new DefaultJsonTypeInfoResolver();
                json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
                ContractJson.Options.Converters.ToList().ForEach(json.SerializerOptions.Converters.Add);
            })
            .BuildServiceProvider();
        var document = await services.GetRequiredKeyedService<IOpenApiDocumentProvider>(DocumentName).GetOpenApiDocumentAsync();
        document.Servers = [new() { Url = "/" }];
        document.Info = new()
        {
            Title = "OrleansStore",
            Version = "1",
            Description = "A strongly consistent key-value store over several datacenters. Every datacenter serves every key. An unlisted path gets 404.",
            License = new() { Name = "MIT", Identifier = "MIT" },
        };
        var tree = JsonNode.Parse(await document.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1))!;
        SharedComponents.Extract(tree);
        return Encoding.UTF8.GetBytes(tree.ToJsonString(Compact) + "\n");
    }
}
