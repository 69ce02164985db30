using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for disks and for the check of files.</summary>
internal static class DiskCalls
{
    public static JsonCall<DisksAnswer> List() => new(new("list-disks", HttpMethod.Get, "/v1/disks"), static (_, body) => ContractJson.Read<DisksAnswer>(body));

    public static AdministrativeCall<DiskEntry> Change(string id, string action) =>
        new(new("change-disk", HttpMethod.Post, $"/v1/disks/{id}/{action}"), static (_, body) => ContractJson.Read<DiskEntry>(body));

    public static AdministrativeCall<FileCheckAnswer> CheckFiles(bool isQuick, string? id) => new(
        new("check-files", HttpMethod.Post, $"/v1/file-check?quick={(isQuick ? "true" : "false")}{(id is null ? "" : $"&id={Uri.EscapeDataString(id)}")}"),
        static (_, body) => ContractJson.Read<FileCheckAnswer>(body));
}
