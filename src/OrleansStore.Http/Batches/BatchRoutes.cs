using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.OpenApi.ApiParameters;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http.Batches;

/// <summary>The operations for many independent records.</summary>
internal static class BatchRoutes
{
    public static void Map(RouteGroup api)
    {
        api.Post("/v1/batch/put", "putMany", PutManyHandler.HandleAsync, "Puts many records, with a result for each.")
            .WithDescription("The puts of each bucket are one write, with the id of the request. Different buckets succeed or fail independently.")
            .With([.. Idempotency, PositionHeader]).Body(typeof(PutManyBody)).Returns<PutManyAnswer>().Fails(NotFound);
        api.Post("/v1/batch/get", "getMany", GetManyHandler.HandleAsync, "Reads many records, with a result for each.")
            .WithDescription("Each key is read on its own, so the records need not be from one instant.")
            .With([.. ReadOptions.Where(static option => GetManyHandler.Parameters.Contains(option.Name)), PositionHeader])
            .Body(typeof(GetManyBody)).Returns<GetManyAnswer>();
    }
}
