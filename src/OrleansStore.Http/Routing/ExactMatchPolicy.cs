using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Matching;

namespace OrleansStore.Http.Routing;

/// <summary>Rejects the endpoints that match a request only loosely: paths and methods of the API are compared byte by byte.</summary>
internal sealed class ExactMatchPolicy : MatcherPolicy, IEndpointSelectorPolicy
{
    public override int Order => 0;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => true;

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        var request = httpContext.Request;
        for (var i = 0; i < candidates.Count; i++)
        {
            var metadata = candidates[i].Endpoint.Metadata;
            if (!metadata.GetRequiredMetadata<Route>().Matches(request.Path.Value)
                || metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods.Contains(request.Method) == false)
            {
                candidates.SetValidity(i, false);
            }
        }

        return Task.CompletedTask;
    }
}
