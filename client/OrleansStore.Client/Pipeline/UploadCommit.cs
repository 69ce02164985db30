using System.Collections.Immutable;

namespace OrleansStore.Client.Pipeline;

/// <summary>Names the content that a commit turns into a file.</summary>
/// <param name="Id">The id of the upload.</param>
/// <param name="Parts">The parts in rising order, whose numbers and checksums must match; the default value for all parts.</param>
/// <param name="Crc32C">The checksum that the whole file must have; null if it is not known.</param>
internal sealed record UploadCommit(string Id, ImmutableArray<FilePartInfo> Parts = default, uint? Crc32C = null);
