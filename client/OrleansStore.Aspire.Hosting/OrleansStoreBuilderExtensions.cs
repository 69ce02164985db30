using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Adds a store to an Aspire application.</summary>
public static class OrleansStoreBuilderExtensions
{
    /// <summary>Runs a store of one datacenter on loopback, for development. The tool <c>OrleansStore.Server</c> must be installed.</summary>
    /// <remarks>It is healthy once the store serves requests. <c>WithArgs</c> adds flags of the server, and <c>WithCommand</c> sets its path.</remarks>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name of the resource and of its connection string. Clients look for <c>orleansstore</c> by default.</param>
    /// <param name="port">The HTTP port; null for any free port.</param>
    /// <param name="dataDirectory">The data folder, relative to the app host. Null means <c>obj/orleansstore/NAME</c>. The data stays between runs.</param>
    /// <exception cref="InvalidOperationException">The application is being published. A store of one datacenter is not meant for production.</exception>
    public static IResourceBuilder<OrleansStoreResource> AddOrleansStore(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, string? dataDirectory = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new InvalidOperationException(
                $"The store '{name}' runs only during development. When publishing, refer to an existing store with AddConnectionString(\"{name}\").");
        }

        var data = Path.GetFullPath(dataDirectory ?? Path.Combine("obj", "orleansstore", name), builder.AppHostDirectory);
        var store = builder.AddResource(new OrleansStoreResource(name, builder.AppHostDirectory))
            .WithHttpEndpoint(port, name: OrleansStoreResource.HttpEndpointName)
            .WithEndpoint(name: "silo", scheme: "tcp")
            .WithEndpoint(name: "gateway", scheme: "tcp");
        return store
            .WithArgs("--datacenter", "dc1", "--data", data)
            .WithArgs("--http", ReferenceExpression.Create($"127.0.0.1:{PortOf(OrleansStoreResource.HttpEndpointName)}"))
            .WithArgs("--silo-port", PortOf("silo"), "--gateway-port", PortOf("gateway"))

            // Containers reach the store under names such as host.docker.internal, which no web page can have.
            .WithArgs("--allowed-hosts", "*.internal")
            .WithHttpHealthCheck("/health/ready", endpointName: OrleansStoreResource.HttpEndpointName)
            .WithUrlForEndpoint(OrleansStoreResource.HttpEndpointName, static _ => new ResourceUrlAnnotation { Url = "/console", DisplayText = "Console" })
            .WithUrlForEndpoint("silo", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithUrlForEndpoint("gateway", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithIconName("Database");

        EndpointReferenceExpression PortOf(string endpoint) => store.GetEndpoint(endpoint).Property(EndpointProperty.TargetPort);
    }
}
