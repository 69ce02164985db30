using OrleansStore.Contract;
using OrleansStore.Http.Administration;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using OrleansStore.Service.Silos;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>The operations on the silos of the topology, with the metadata of the OpenAPI document.</summary>
internal static class SiloRoutes
{
    private static readonly ApiParameter Name = new("name", "The name of the silo.", ApiLocation.Path);

    public static void Map(RouteGroup api)
    {
        var monitoring = api with { IsGuarded = false };
        monitoring.Get("/v1/topology/silos", "getSiloTopology", SiloTopologyHandler.ListAsync, "Shows the silos, their replicas and the progress of moves.")
            .Returns<SiloTopologyAnswer>().Fails(BadRequest, Unavailable);
        monitoring.Get("/v1/silos/{name}/stop-advice", "getStopAdvice", StopHandler.AdviseAsync, "Reports in `okToStop` whether a silo can be stopped now.")
            .With(Name).Returns<SiloStopAnswer>().Fails(BadRequest, NotFound, Unavailable);
        Change("drain", "drainSilo", SiloChangeKind.Drain, "Moves the replicas and blocks of a silo to the other silos of its datacenter.");
        Change("resume", "resumeSilo", SiloChangeKind.Resume, "Lets a draining silo take replicas and blocks again.");
        Change("lost", "loseSilo", SiloChangeKind.Lost, "Declares a silo lost, so that its replicas and blocks are rebuilt at once.");
        Change("remove", "removeSilo", SiloChangeKind.Remove, "Removes a drained or lost silo. Send it to another silo.");

        void Change(string verb, string name, SiloChangeKind kind, string summary) =>
            api.Post($"/v1/silos/{{name}}/{verb}", name, exchange => SiloTopologyHandler.ChangeAsync(exchange, kind), summary)
                .With(Name).With(ApiParameter.Flag("dry-run", "Checks the change and reports its moves, but changes nothing."))
                .Returns<SiloTopologyAnswer>().Fails(NotFound, Unsafe, OutcomeUnknown);
    }
}
