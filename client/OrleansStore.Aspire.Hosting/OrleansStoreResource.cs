using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>A store of one datacenter that runs as an <c>ostore-server</c> process.</summary>
/// <param name="name">The name of the resource and of its connection string.</param>
/// <param name="workingDirectory">The folder in which the server starts.</param>
public sealed class OrleansStoreResource(string name, string workingDirectory)
    : ExecutableResource(name, "ostore-server", workingDirectory), IResourceWithConnectionString
{
    internal const string HttpEndpointName = "http";

    /// <summary>The endpoint of the HTTP API and the console.</summary>
    public EndpointReference PrimaryEndpoint => field ??= new EndpointReference(this, HttpEndpointName);

    /// <summary>The connection string for <c>OrleansStore.Extensions</c>.</summary>
    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create($"Endpoints={PrimaryEndpoint.Property(EndpointProperty.Url)}");
}
