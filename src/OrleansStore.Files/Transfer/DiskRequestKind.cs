namespace OrleansStore.Files.Transfer;

/// <summary>The purpose of a stream. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum DiskRequestKind : byte
{
    /// <summary>Subscribes to disk reports. Each result replaces the one before.</summary>
    Reports = 1,

    /// <summary>Stores a block on a chain of disks. There is one result for each copy.</summary>
    Write = 2,

    /// <summary>Reads consecutive frames of a copy. If the copy is missing, the stream ends well without all of them.</summary>
    Read = 3,

    /// <summary>Verifies a copy. The result is one byte: 1 if the copy is intact.</summary>
    Verify = 4,

    Drop = 5,

    /// <summary>Has the disk of the first copy fetch the block from the other copies.</summary>
    Fetch = 6,

    /// <summary>As <see cref="Fetch"/>, but a frame that is damaged in all copies is stored as it is.</summary>
    FetchAsIs = 7,

    Scrub = 8,

    /// <summary>Collects the status of silos. There is one result for each silo.</summary>
    Status = 9,

    /// <summary>As <see cref="Status"/>, but collects the health and the traffic of the silos.</summary>
    SiloReports = 10,
}
