using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.Mvc.ModelBinding;
using Microsoft.AspNetCore.Routing;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.OpenApi;

/// <summary>Lists the operations and their body types for the OpenAPI generator. The built-in provider skips plain request delegates.</summary>
/// <param name="endpoints">The endpoints of the API.</param>
internal sealed class EndpointDescriptions(IEnumerable<Endpoint> endpoints) : IApiDescriptionGroupCollectionProvider
{
    // Released operation ids that do not follow the pattern "head" + name.
    private static readonly Dictionary<string, string> HeadIds = new()
    {
        ["getKey"] = "headKey", ["listLocks"] = "headLocks", ["showLock"] = "headLock", ["listLeases"] = "headLeases", ["showLease"] = "headLease",
    };

    // These endpoints also serve /v1/kv?key64=, which OpenAPI counts as another operation.
    private static readonly Dictionary<string, string> Key64Ids = new() { ["putKey"] = "putKeyByKey64", ["incrementKey"] = "incrementKeyByBase64" };

    private static readonly ApiParameter Keyspace =
        ApiParameters.KeyspaceName with { Name = "keyspace", Problems = [ProblemTypes.KeyspaceNotFound, ProblemTypes.KeyspaceDeleting] };

    public ApiDescriptionGroupCollection ApiDescriptionGroups { get; } = new([new ApiDescriptionGroup(null, Describe(endpoints))], 0);

    private static List<ApiDescription> Describe(IEnumerable<Endpoint> endpoints)
    {
        var operations = endpoints.SelectMany(Describe).ToList();

        // The generator builds a schema again for each use, and there are thousands of problem responses. OperationDescriber refers the others to the first.
        var responses = operations.SelectMany(static operation => operation.SupportedResponseTypes);
        foreach (var response in responses.Where(static each => each.Type == typeof(ProblemAnswer) && each.ApiResponseFormats.Count > 0).Skip(1))
        {
            response.Type = null;
        }

        return operations;
    }

    private static IEnumerable<ApiDescription> Describe(Endpoint endpoint)
    {
        var route = endpoint.Metadata.GetRequiredMetadata<Route>();
        foreach (var (method, template, id, metadata) in OperationsOf(route, endpoint.Metadata))
        {
            yield return Describe(method, template, id, route, metadata);
            if (route.IsPerKeyspace)
            {
                var path = $"{Route.KeyspacePrefix}{{{Keyspace.Name}}}{template["/v1".Length..]}";
                yield return Describe(method, path, $"{id}InKeyspace", route, metadata.Prepend(Keyspace));
            }
        }
    }

    private static IEnumerable<(string Method, string Template, string Id, IEnumerable<object> Metadata)> OperationsOf(
        Route route, EndpointMetadataCollection metadata)
    {
        foreach (var method in metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? [])
        {
            var name = metadata.GetRequiredMetadata<IEndpointNameMetadata>().EndpointName;
            var id = HttpMethods.IsHead(method) ? HeadIds.GetValueOrDefault(name, $"head{char.ToUpperInvariant(name[0])}{name[1..]}") : name;
            yield return (method, route.Template, id, metadata);
            if (Key64Ids.TryGetValue(name, out var other))
            {
                var key64 = ApiParameters.Key64 with { IsRequired = true };
                yield return (method, "/v1/kv", other, metadata.Select(item => item.Equals(ApiParameters.Key) ? key64 : item));
            }
        }
    }

    private static ApiDescription Describe(string method, string template, string id, Route route, IEnumerable<object> declared)
    {
        List<object> metadata = [.. declared, new EndpointNameMetadata(id), .. route.IsGuarded ? [ApiParameters.Deadline] : Array.Empty<object>()];
        var operation = new ApiDescription { HttpMethod = method, RelativePath = template[1..], ActionDescriptor = new() { EndpointMetadata = metadata } };
        if (metadata.OfType<ApiBody>().SingleOrDefault() is { Json: { } type } body)
        {
            operation.ParameterDescriptions.Add(new() { Name = "body", Source = BindingSource.Body, Type = type, IsRequired = body.IsRequired });
            operation.SupportedRequestFormats.Add(new() { MediaType = Texts.Json });
        }

        metadata.OfType<ApiResponse>().ToList().ForEach(response => AddResponse(response.Status, response.Description, response.Json, Texts.Json));
        foreach (var problems in ProblemsOf(route, metadata).GroupBy(static problem => problem.Status).OrderBy(static group => group.Key))
        {
            var codes = string.Join('\n', problems.Select(static problem => $"- `{problem.Code}`: {problem.Title}"));
            AddResponse(problems.Key, codes, typeof(ProblemAnswer), Texts.ProblemJson);
        }

        return operation;

        void AddResponse(int status, string description, Type? json, string contentType) => operation.SupportedResponseTypes.Add(new()
        {
            StatusCode = status,
            Description = description,
            Type = json,
            ApiResponseFormats = json is null || HttpMethods.IsHead(method) ? [] : [new() { MediaType = contentType }],
        });
    }

    private static IEnumerable<ProblemType> ProblemsOf(Route route, List<object> metadata)
    {
        HashSet<ProblemType> problems =
        [
            ProblemTypes.MethodNotAllowed,
            .. metadata.OfType<ProblemType>(),
            .. metadata.OfType<ApiParameter>().SelectMany(static parameter => parameter.Problems),
            .. route.IsGuarded ? [ProblemTypes.BadRequest, ProblemTypes.Forbidden, ProblemTypes.Unavailable] : Array.Empty<ProblemType>(),
        ];

        if (route.Entry is not (RouteEntry.Open or RouteEntry.Optional))
        {
            problems.UnionWith([ProblemTypes.Unauthenticated, ProblemTypes.Forbidden, ProblemTypes.TooManyFailures, ProblemTypes.AccessStale]);
        }

        // A write that fails inside the server is reported as an unknown outcome.
        if (!problems.Contains(ProblemTypes.IdempotencyMismatch))
        {
            problems.Add(ProblemTypes.Internal);
        }

        // Callers treat all codes of status 400 alike, and all codes of status 503, so these statuses always list every code.
        return ProblemTypes.All.Where(type => problems.Contains(type) || (type.Status is 400 or 503 && problems.Any(other => other.Status == type.Status)));
    }
}
