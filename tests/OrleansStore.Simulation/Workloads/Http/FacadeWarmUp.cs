using Microsoft.AspNetCore.Http;
using OrleansStore.Http;
using OrleansStore.Http.Targets;

namespace OrleansStore.Simulation.Workloads.Http;

/// <summary>Prepares a facade for use in virtual time.</summary>
internal static class FacadeWarmUp
{
    /// <summary>Matches every route once on the thread pool.</summary>
    /// <remarks>
    /// On the first use of each path segment, ASP.NET Core compiles a jump table in the background and then resumes on the caller's scheduler. On the
    /// simulated scheduler, that would be an event from outside the simulation.
    /// </remarks>
    public static StoreFacade WarmUp(this StoreFacade facade)
    {
        Task.Run(async () =>
        {
            foreach (var route in facade.Router.Endpoints.Endpoints.Select(endpoint => endpoint.Metadata.GetRequiredMetadata<Route>()).Distinct())
            {
                await facade.Router.MatchAsync(new DefaultHttpContext { Request = { Method = HttpMethods.Trace } }, RequestTarget.Parse(route.Template));
            }
        }).GetAwaiter().GetResult();
        return facade;
    }
}
