using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Http.Disks;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>The operations on disks and the check of files, with the metadata of the OpenAPI document.</summary>
internal static class DiskRoutes
{
    private const string IdSchema = "'type':'string','pattern':'^[0-9a-f]{16}$'";

    private static readonly ApiParameter Id = new("id", "The id of the disk.", ApiLocation.Path, IdSchema);

    public static void Map(RouteGroup api)
    {
        api.Get("/v1/disks", "listDisks", DiskHandler.ListAsync, "Lists the disks, and counts the blocks that lack copies.").Returns<DisksAnswer>();
        Change("drain", "drainDisk", DiskAction.Drain, "Moves all blocks off a disk. It can be taken out when its state is `drained`.").Fails(Unsafe);
        Change("resume", "resumeDisk", DiskAction.Resume, "Makes a draining or lost disk active again.").Fails(Unsafe);
        Change("lost", "loseDisk", DiskAction.Lost, "Declares a disk lost, so that its copies are made anew at once.").Fails(Unsafe);
        Change("scrub", "scrubDisk", DiskAction.Scrub, "Has a disk read and verify all its copies now.");
        (api with { IsPerKeyspace = true })
            .Post("/v1/file-check", "checkFiles", FileCheckHandler.HandleAsync, "Checks that every file has all its blocks, and that they can be read.")
            .WithDescription("It answers within two seconds. Until `done` is true, repeat the request at the same address with `id`.")
            .With(ApiParameter.Flag("quick", "Trusts the records, and does not read every copy."))
            .With(new ApiParameter("id", "The check to go on waiting for. If this server does not have it, a new one starts.", Schema: IdSchema))
            .Returns<FileCheckAnswer>();

        IEndpointConventionBuilder Change(string verb, string name, DiskAction action, string summary) =>
            api.Post($"/v1/disks/{{id}}/{verb}", name, exchange => DiskHandler.ChangeAsync(exchange, action), summary)
                .With(Id).Returns<DiskEntry>().Fails(NotFound, OutcomeUnknown);
    }
}
