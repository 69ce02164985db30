using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;
using OrleansStore.Http;
using OrleansStore.Http.Targets;

namespace OrleansStore.Consul;

/// <summary>The state of one request in the Consul front.</summary>
internal sealed class ConsulRequest(HttpContext http, RequestTarget target, FacadeContext facade) : Exchange(http, target, endpoint: null, facade)
{
    /// <summary>The route, and the view of its handler; null if Consul has no such call.</summary>
    public (ConsulRoute Route, ConsulCall Call)? Found { get; set; }

    public override bool IsCoordination =>
        Target.Path.StartsWith("/v1/session/", StringComparison.Ordinal) || Target.Path.StartsWith("/v1/agent/check/", StringComparison.Ordinal);
}
