namespace OrleansStore;

/// <summary>Describes an upload in parts that has not been committed yet.</summary>
/// <param name="Id">The id, which is valid in all datacenters.</param>
/// <param name="Path">The path that the file will have.</param>
/// <param name="Created">When the upload began.</param>
/// <param name="ExpiresAt">When the upload ends unless another part arrives.</param>
public sealed record FileUploadInfo(string Id, string Path, DateTimeOffset Created, DateTimeOffset ExpiresAt)
{
    internal ProtocolAttributes Attributes { get; init; } = ProtocolAttributes.None;
}
