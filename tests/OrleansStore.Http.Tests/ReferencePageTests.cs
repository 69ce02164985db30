using Microsoft.OpenApi;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Integration")]
public sealed class ReferencePageTests
{
    private const string InKeyspace = "InKeyspace";

    [Fact]
    public async Task Routes_AreThoseOfTheOpenApiDocument()
    {
        await using var host = await TestHost.StartAsync();
        var document = OpenApiDocument.Parse((await host.GetAsync("/openapi/v1.json")).Text, "json").Document!;
        var routes = document.Paths
            .SelectMany(static path => path.Value.Operations!, static (path, each) => (Name: $"`{each.Key} {path.Key}`", Operation: each.Value))
            .Where(static route => !route.Name.StartsWith("`HEAD", StringComparison.Ordinal)).ToList();

        var page = new ReferencePage("routes.md");
        page.Table("route", "meaning", "parameters and headers", "success");
        foreach (var (name, operation) in routes.Where(static route => !route.Operation.OperationId!.EndsWith(InKeyspace, StringComparison.Ordinal)))
        {
            var parameters = (operation.Parameters ?? []).Where(static parameter => parameter.In != ParameterLocation.Path);
            page.Row(
                routes.Exists(other => other.Operation.OperationId == operation.OperationId + InKeyspace) ? $"{name} †" : name,
                operation.Summary!,
                string.Join(", ", parameters.Select(static parameter => $"`{parameter.Name}`")),
                string.Join(", ", operation.Responses!.Keys.Where(static status => status[0] < '4')));
        }

        page.AssertCurrent();
    }
}
