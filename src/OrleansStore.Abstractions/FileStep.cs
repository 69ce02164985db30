using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>A step of a transaction that may concern files. Steps on files are in the keyspace of the request.</summary>
internal abstract record FileStep
{
    private FileStep()
    {
    }

    /// <summary>A step on records.</summary>
    public sealed record OnRecords(Operation Operation) : FileStep;

    /// <summary>Makes a file of an upload.</summary>
    /// <param name="Upload">The id of the upload.</param>
    /// <param name="Parts">The numbers of the parts in rising order, each with the checksum that it must have, if any; null for all parts.</param>
    /// <param name="Crc32C">The checksum that the whole file must have; null for any.</param>
    /// <param name="Expiry">The expiry of the file.</param>
    /// <param name="Lease">The lease with which the file ends.</param>
    public sealed record Commit(
        string Upload,
        ImmutableArray<(int Number, uint? Crc32C)>? Parts = null,
        uint? Crc32C = null,
        Expiry Expiry = default,
        LeaseId? Lease = null) : FileStep;

    public sealed record Move(string Source, string Target) : FileStep;

    public sealed record Delete(string Path) : FileStep;
}
