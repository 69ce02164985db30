using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for the splits of a keyspace, whose name must be valid.</summary>
internal static class SplitCalls
{
    public static JsonCall<SplitAnswer> Get(string name) =>
        new(new("split-status", HttpMethod.Get, $"/v1/keyspaces/{name}/split"), static (_, body) => ContractJson.Read<SplitAnswer>(body));

    public static AdministrativeCall<SplitAnswer> Order(string name, int buckets, bool isDryRun) => new(
        new("split-keyspace", HttpMethod.Post, $"/v1/keyspaces/{name}/split?buckets={buckets}{(isDryRun ? "&dry-run=true" : "")}"),
        static (_, body) => ContractJson.Read<SplitAnswer>(body));
}
