namespace OrleansStore.Verification.Files;

/// <summary>A request to create or replace a file.</summary>
internal sealed record PlannedPut(string Path, byte[] Bytes)
{
    /// <summary>The revision that the file must have, <see cref="Revision.None"/> if there must be no file, or null for no condition.</summary>
    public Revision? Expected { get; init; }

    public TimeSpan? TimeToLive { get; init; }

    /// <summary>Whether the bytes are sent as an upload in parts.</summary>
    public bool IsInParts { get; init; }

    /// <summary>The number of bytes after which the sender gives up, so that the request must fail. Null sends all.</summary>
    public int? BreaksOffAt { get; init; }
}
