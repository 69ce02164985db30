using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.OpenApi;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class OpenApiTests : IAsyncLifetime
{
    private static readonly Lazy<Task<OpenApiDocument>> Generated = new(async () =>
    {
        await using var host = await TestHost.StartAsync();
        var reply = await host.GetAsync("/openapi/v1.json");
        Assert.Empty(host.Complaints);
        Assert.Equal((200, "application/json"), (reply.Status, reply.Header("Content-Type")));
        var read = OpenApiDocument.Parse(reply.Text, "json");
        Assert.Empty(read.Diagnostic!.Errors);
        Assert.Equal(OpenApiSpecVersion.OpenApi3_1, read.Diagnostic.SpecificationVersion);
        return read.Document!;
    });

    private readonly MemoryStore _store = new(buckets: 1);
    private TestHost _host = null!;
    private OpenApiDocument _document = null!;

    public async Task InitializeAsync() => (_host, _document) = (await TestHost.StartAsync(_store), await Generated.Value);

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task Document_IsSmall_BecauseItsOperationsShareComponents() =>
        Assert.InRange((await _host.GetAsync("/openapi/v1.json")).Body.Length, 1, 699_999);

    [Fact]
    public async Task Objects_StateTheirMembers_OrThatTheyAllowAny()
    {
        var objects = Descend(JsonNode.Parse((await _host.GetAsync("/openapi/v1.json")).Text)).Where(static each => $"{each["type"]}" == "object").ToList();

        Assert.NotEmpty(objects);
        Assert.Empty(objects.Where(static each => (each["properties"] ?? each["additionalProperties"]) is null).Select(static each => each.GetPath()));

        static IEnumerable<JsonObject> Descend(JsonNode? node) => node switch
        {
            JsonObject members => [members, .. members.SelectMany(static member => Descend(member.Value))],
            JsonArray elements => elements.SelectMany(Descend),
            _ => [],
        };
    }

    [Fact]
    public void Operations_HaveUniqueIds_TheirPathParameters_AndASuccessResponse()
    {
        var operations = _document.Paths.SelectMany(path => path.Value.Operations!.Values, (path, operation) => (path.Key, operation)).ToList();
        Assert.Distinct(operations.Select(each => each.operation.OperationId));
        Assert.All(operations, each =>
        {
            var declared = (each.operation.Parameters ?? []).Where(p => p.In == ParameterLocation.Path).Select(p => p.Name);
            Assert.Equal(Regex.Matches(each.Key, "{(.*?)}").Select(match => match.Groups[1].Value), declared);
            Assert.Contains(each.operation.Responses!.Keys, status => status.StartsWith('2') || status is "101" or "302");
        });
    }

    [Theory]
    [InlineData("/v1/access/users", "token", "login")]
    [InlineData("/v1/kv/{key}", "token", "login", "")]
    [InlineData("/health/live")]
    public void Operation_ListsTheWaysToAuthenticate(string path, params string[] schemes)
    {
        var security = _document.Paths[path].Operations![HttpMethod.Get].Security ?? [];

        Assert.Equal(schemes, security.Select(static each => string.Concat(each.Keys.Select(static scheme => scheme.Reference.Id))));
        Assert.Equal("bearer", _document.Components!.SecuritySchemes!["token"].Scheme);
    }

    [Fact]
    public void Operation_HasAtMostOneTypeOfResult() => Assert.All(_document.Paths.Values.SelectMany(path => path.Operations!.Values), operation =>
    {
        var bodies = operation.Responses!.Where(each => each.Key[0] == '2').SelectMany(each => each.Value.Content?.ToList() ?? []).ToList();
        Assert.All(bodies, body => Assert.NotNull(body.Value.Schema));
        Assert.True(bodies.DistinctBy(body => (body.Key, (body.Value.Schema as OpenApiSchemaReference)?.Reference.Id)).Count() <= 1, operation.OperationId);
    });

    [Theory]
    [InlineData("PUT", "/v1/kv/{key}")]
    [InlineData("GET", "/v1/kv/{key}")]
    [InlineData("POST", "/v1/files/{path}")]
    [InlineData("GET", "/v1/keyspaces/{keyspace}/files/{path}")]
    [InlineData("PUT", "/v1/uploads/{id}/parts/{number}")]
    public void Bytes_HaveABinarySchema(string verb, string template)
    {
        var operation = _document.Paths[template].Operations![new HttpMethod(verb)];

        var (type, body) = Assert.Single(operation.RequestBody?.Content ?? operation.Responses!["200"].Content!);

        Assert.Equal(("application/octet-stream", "binary"), (type, body.Schema!.Format));
    }

    [Theory]
    [InlineData("a%20%2B%25/%C3%A4", "a +%/ä")]
    [InlineData("plain/key", null)]
    [InlineData("%FF", null)]
    public async Task ListedKey_HasItsPlainText_IfThatDiffers(string key, string? text)
    {
        await SendAsync("POST", "/v1/txn", "/v1/txn", 200, $$$"""{"then":[{"put":{"key":"{{{key}}}","text":"1"}}]}""");

        var item = (await SendAsync("GET", "/v1/kv", "/v1/kv", 200))!["items"]![0]!;

        Assert.Equal((key, text), ((string)item["key"]!, (string?)item["keyText"]));
    }

    [Fact]
    public void Schemas_HaveTheDocumentationOfTheirTypes()
    {
        var page = _document.Components!.Schemas!["ScanAnswer"];
        Assert.Equal("One page of a scan.", page.Description);
        Assert.StartsWith("With `deleted=known`: ", page.Properties!["incompleteBuckets"].Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task BodiesWithOptionalMembers_ConformToTheirSchemas()
    {
        var lease = await SendAsync("POST", "/v1/leases", "/v1/leases", 201, """{"ttl":"30s"}""");
        await SendAsync("PUT", "/v1/kv/a?ttl=1h", "/v1/kv/{key}", 201);
        await SendAsync("POST", "/v1/txn", "/v1/txn", 200, $$$"""{"then":[{"put":{"key":"b","text":"1","flags":7,"lease":"{{{lease!["lease"]}}}"}}]}""");
        await SendAsync("POST", "/v1/txn", "/v1/txn", 200, """{"if":[{"key":"b","exists":true}],"then":[{"get":{"key":"b"}},{"increment":{"key":"b"}}]}""");
        await SendAsync("POST", "/v1/txn", "/v1/txn", 412, """{"if":[{"key":"b","exists":false}],"then":[{"delete":{"key":"b"}}]}""");
        Assert.Equal(2, (await SendAsync("GET", "/v1/kv?values=true", "/v1/kv", 200))!["items"]!.AsArray().Count);
        await SendAsync("GET", $"/v1/leases/{lease["lease"]}", "/v1/leases/{id}", 200);
        await SendAsync("POST", "/v1/locks/l", "/v1/locks/{name}", 201, """{"ttl":"30s"}""");
        await SendAsync("POST", "/v1/locks/l", "/v1/locks/{name}", 409);
        await SendAsync("GET", "/v1/locks/l", "/v1/locks/{name}", 200);
        await SendAsync("POST", "/v1/outcomes", "/v1/outcomes", 200, """{"key":"a","requestId":"k:1"}""");

        var record = new StoreRecord
        {
            Key = StoreKey.FromText("a"),
            Value = "hi"u8.ToArray(),
            ValueBytes = 2,
            ContentType = "text/plain",
            CreateRevision = new Revision(3),
            ModifyRevision = new Revision(5),
            Version = 2,
        };
        var put = new RecordChange(RecordChangeKind.Put, record.Key, record.ModifyRevision, record) { Previous = record with { Value = default } };
        var change = new WatchEvent(WatchEventKind.Change) { Token = "t1", Changes = new RevisionChanges(record.ModifyRevision, new WallTime(1), [put]) };
        _store.Watch = (_, _) => new[] { new WatchEvent(WatchEventKind.Open) { Token = "t0" }, change }.ToAsyncEnumerable();
        Assert.Single((await SendAsync("GET", "/v1/watch?wait=10s", "/v1/watch", 200))!["events"]!.AsArray());
    }

    [Fact]
    public void Document_HasEveryRouteWithItsMethods()
    {
        using var facade = new StoreFacade(new FacadeContext(new MemoryStore(), new(), TimeProvider.System, NullLogger.Instance), CancellationToken.None);
        var routes = facade.Router.Endpoints.Endpoints.Select(e => e.Metadata.GetRequiredMetadata<Route>()).Distinct().ToList();
        var inKeyspaces = routes.Where(r => r.IsPerKeyspace).Select(r => "/v1/keyspaces/{keyspace}" + r.Template[3..]);
        Assert.Equal(routes.Select(r => r.Template).Concat(inKeyspaces).Order(), _document.Paths.Keys.Order());
        foreach (var route in routes)
        {
            // The collection's path stands for one key where key64 is given.
            var methods = route.Template == "/v1/kv" ? ["GET", "HEAD", "PUT", "PATCH", "DELETE"] : route.Methods;
            Assert.Equal(methods.Order(), _document.Paths[route.Template].Operations!.Keys.Select(m => m.Method).Order());
        }
    }

    [Fact]
    public void Document_HasEveryCodeWithItsStatus()
    {
        var responses = _document.Paths.Values.SelectMany(path => path.Operations!.Values).SelectMany(operation => operation.Responses!).ToList();
        Assert.All(ProblemTypes.All, type => Assert.Contains(
            responses, r => r.Key == $"{type.Status}" && r.Value.Description!.Contains($"`{type.Code}`", StringComparison.Ordinal)));
        var codes = _document.Components!.Schemas!["ProblemAnswer"].Properties!["code"].Enum!.Select(n => n.ToString());
        Assert.Equal(ProblemTypes.All.Select(t => t.Code).Order(), codes.Order());
    }

    // Real responses have a documented status, and a body that conforms to the documented schema.
    [Theory]
    [InlineData("PUT", "/v1/kv/a", "/v1/kv/{key}", 201)]
    [InlineData("PUT", "/v1/kv/a", "/v1/kv/{key}", 200)]
    [InlineData("PUT", "/v1/kv/%25zz?x=1", "/v1/kv/{key}", 400)]
    [InlineData("GET", "/v1/kv/a", "/v1/kv/{key}", 200)]
    [InlineData("HEAD", "/v1/kv/a", "/v1/kv/{key}", 200)]
    [InlineData("GET", "/v1/kv/none", "/v1/kv/{key}", 404)]
    [InlineData("GET", "/v1/keyspaces/default/kv", "/v1/keyspaces/{keyspace}/kv", 200)]
    [InlineData("PUT", "/v1/keyspaces/none/kv/a", "/v1/keyspaces/{keyspace}/kv/{key}", 404)]
    [InlineData("DELETE", "/v1/kv?prefix=b", "/v1/kv", 200)]
    [InlineData("DELETE", "/v1/kv?prefix=", "/v1/kv", 400)]
    [InlineData("PATCH", "/v1/kv/n?increment=1", "/v1/kv/{key}", 200)]
    [InlineData("PATCH", "/v1/kv?key64=bg&increment=1", "/v1/kv", 200)]
    [InlineData("PATCH", "/v1/kv/a?increment=1&max=1", "/v1/kv/{key}", 412)]
    [InlineData("DELETE", "/v1/kv/none", "/v1/kv/{key}", 404)]
    [InlineData("GET", "/v1/kv", "/v1/kv", 200)]
    [InlineData("GET", "/v1/kv?limit=0", "/v1/kv", 400)]
    [InlineData("POST", "/v1/txn", "/v1/txn", 400)]
    [InlineData("POST", "/v1/outcomes", "/v1/outcomes", 400)]
    [InlineData("POST", "/v1/leases", "/v1/leases", 400)]
    [InlineData("GET", "/v1/leases/00000000000000000000000000000000", "/v1/leases/{id}", 404)]
    [InlineData("DELETE", "/v1/leases/x", "/v1/leases/{id}", 400)]
    [InlineData("POST", "/v1/leases/00000000000000000000000000000000/keep-alive", "/v1/leases/{id}/keep-alive", 200)]
    [InlineData("GET", "/v1/watch?key=", "/v1/watch", 503)]
    [InlineData("GET", "/v1/watch?wait=x", "/v1/watch", 400)]
    [InlineData("GET", "/v1/status", "/v1/status", 200)]
    [InlineData("GET", "/v1/endpoints", "/v1/endpoints", 200)]
    [InlineData("GET", "/v1/endpoints?x=1", "/v1/endpoints", 400)]
    [InlineData("GET", "/v1/version", "/v1/version", 200)]
    [InlineData("GET", "/v1/version?x=1", "/v1/version", 400)]
    [InlineData("POST", "/v1/version/finalize", "/v1/version/finalize", 200)]
    [InlineData("GET", "/v1/topology", "/v1/topology", 200)]
    [InlineData("POST", "/v1/datacenters/dc4/add", "/v1/datacenters/{name}/{change}", 202)]
    [InlineData("POST", "/v1/datacenters/dc4/add?dry-run=true", "/v1/datacenters/{name}/{change}", 200)]
    [InlineData("POST", "/v1/datacenters/dc4/drain?weight=1", "/v1/datacenters/{name}/{change}", 400)]
    [InlineData("POST", "/v1/datacenters/dc4/forget", "/v1/datacenters/{name}/{change}", 404)]
    [InlineData("POST", "/v1/datacenters/dc4/remove", "/v1/datacenters/{name}/{change}", 409)]
    [InlineData("GET", "/v1/operations/4", "/v1/operations/{id}", 200)]
    [InlineData("GET", "/v1/operations/5", "/v1/operations/{id}", 404)]
    [InlineData("GET", "/v1/keyspaces", "/v1/keyspaces", 200)]
    [InlineData("PUT", "/v1/keyspaces/a", "/v1/keyspaces/{name}", 201)]
    [InlineData("GET", "/v1/keyspaces/default", "/v1/keyspaces/{name}", 200)]
    [InlineData("DELETE", "/v1/keyspaces/none", "/v1/keyspaces/{name}", 404)]
    [InlineData("GET", "/", "/", 200)]
    [InlineData("GET", "/health/live", "/health/live", 200)]
    [InlineData("GET", "/health/ready", "/health/ready", 200)]
    [InlineData("GET", "/health/ok-to-stop", "/health/ok-to-stop", 200)]
    [InlineData("GET", "/metrics", "/metrics", 200)]
    [InlineData("GET", "/openapi/v1.json", "/openapi/v1.json", 200)]
    public async Task Answer_IsDocumented(string verb, string path, string template, int status)
    {
        if (status != 201)
        {
            await _host.PutAsync("a", "1");
        }

        await SendAsync(verb, path, template, status);
    }

    [Theory]
    [InlineData("PUT", 200, 201, 400, 401, 403, 405, 409, 410, 412, 413, 415, 422, 429, 503, 504)]
    [InlineData("PATCH", 200, 400, 401, 403, 405, 409, 410, 412, 422, 429, 503, 504)]
    [InlineData("GET", 200, 304, 400, 401, 403, 404, 405, 410, 412, 429, 500, 503)]
    [InlineData("DELETE", 204, 400, 401, 403, 404, 405, 410, 412, 422, 429, 503, 504)]
    public void Key_DocumentsEveryStatus(string verb, params int[] statuses) =>
        Assert.Equal(statuses.Select(s => $"{s}"), _document.Paths["/v1/kv/{key}"].Operations![new HttpMethod(verb)].Responses!.Keys.Order());

    private async Task<JsonNode?> SendAsync(string verb, string path, string template, int status, string? body = null)
    {
        var reply = await _host.SendAsync(verb, path, body);
        Assert.Equal(status, reply.Status);
        var operation = _document.Paths[template].Operations![new HttpMethod(verb)];
        if (body is not null)
        {
            JsonSchemaAssert.Conforms(operation.RequestBody!.Content!["application/json"].Schema!, JsonNode.Parse(body));
        }

        var response = Assert.Contains(status.ToString(CultureInfo.InvariantCulture), (IDictionary<string, IOpenApiResponse>)operation.Responses!);
        if (reply.Header("Content-Type") is not ("application/json" or "application/problem+json") || template == "/openapi/v1.json")
        {
            return null;
        }

        var answer = JsonNode.Parse(reply.Text);
        JsonSchemaAssert.Conforms(response.Content![reply.Header("Content-Type")!].Schema!, answer);
        return answer;
    }
}
