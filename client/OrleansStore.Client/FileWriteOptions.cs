using System.Collections.Immutable;
using OrleansStore.Client.Files;

namespace OrleansStore.Client;

/// <summary>Options for writing a file. Immutable.</summary>
/// <remarks>The timeout applies to each request of the transfer, and does not count the time in which bytes are sent.</remarks>
public record FileWriteOptions : FileChangeOptions
{
    /// <summary>The content type, in printable ASCII of at most <see cref="StoreLimits.MaxContentTypeBytes"/> characters; null for none.</summary>
    public string? ContentType { get; init; }

    /// <summary>
    /// Metadata to store with the file. Names are HTTP header names in lower case. Names and values together have at most
    /// <see cref="FileLimits.MaxMetadataBytes"/> bytes.
    /// </summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init => field = Arguments.NotNull(value); } = ImmutableDictionary<string, string>.Empty;

    /// <summary>How long the file lives, as <see cref="WriteOptions.TimeToLive"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? TimeToLive { get; init => field = new WriteOptions { TimeToLive = value }.TimeToLive; }

    /// <summary>The lease to attach the file to; null for none. The file is deleted when the lease ends.</summary>
    public LeaseId? Lease { get; init; }

    /// <summary>
    /// The size of the parts in which a long file is sent, from 1 KiB to 1 GiB. A file has at most <see cref="FileLimits.MaxParts"/> parts. The default, null,
    /// means 8 MiB, and more for files that would need too many parts.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public int? PartBytes
    {
        get;
        init => field = value is { } bytes ? Arguments.InRange(bytes, PartSizes.Min, PartSizes.Max, nameof(PartBytes)) : null;
    }

    /// <summary>Receives the number of bytes that the store has confirmed, after each part; null for no reports.</summary>
    public IProgress<long>? Progress { get; init; }
}
