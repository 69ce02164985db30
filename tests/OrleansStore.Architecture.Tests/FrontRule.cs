using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace OrleansStore.Architecture.Tests;

/// <summary>A front only creates requests and executes them. It cannot skip a stage of the pipeline, or act with the store's own principal.</summary>
internal static class FrontRule
{
    public static readonly string[] Fronts = ["OrleansStore.Http", "OrleansStore.Grains", "OrleansStore.S3", "OrleansStore.Consul", "OrleansStore.Etcd"];

    private static readonly string[] ForbiddenTypes =
        ["InternalPrincipal", "KeyspaceRouter", "KeyspaceDirectory", "StoreRouter", "RequestPipeline", "CoordinationSteps", "CoordinationListing"];

    // Only the first two are requests of a caller. Three more find a keyspace or a route, and the host calls the others when it starts and stops.
    private static readonly string[] AllowedMethods =
        ["ExecuteAsync", "WatchAsync", "OpenKeyspaceAsync", "FindRoute", "RefreshRoutesAsync", "AnnounceAsync", "PrepareToStop"];

    public static IEnumerable<string> Check(string assemblyFile)
    {
        using var reader = new PEReader(File.OpenRead(assemblyFile));
        var metadata = reader.GetMetadataReader();
        var types = metadata.TypeReferences.Select(NameOf).Where(ForbiddenTypes.Contains);
        var methods = metadata.MemberReferences.Select(metadata.GetMemberReference)
            .Where(member => member.Parent.Kind == HandleKind.TypeReference && NameOf((TypeReferenceHandle)member.Parent) == "IStoreService")
            .Select(member => metadata.GetString(member.Name))
            .Where(name => !name.StartsWith("get_", StringComparison.Ordinal) && !AllowedMethods.Contains(name))
            .Select(name => $"IStoreService.{name}");
        return [.. types.Concat(methods).Select(name => $"{Path.GetFileName(assemblyFile)} uses {name}; a front must execute a request instead")];

        string NameOf(TypeReferenceHandle type) => metadata.GetString(metadata.GetTypeReference(type).Name);
    }
}
