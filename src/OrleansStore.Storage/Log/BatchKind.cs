namespace OrleansStore.Storage.Log;

/// <summary>The purpose of a batch. The values are stored on disk, so they are append-only; 0 is never valid.</summary>
internal enum BatchKind : uint
{
    /// <summary>Appends of buckets.</summary>
    Appends = 1,

    /// <summary>An empty batch that proves that all earlier batches were durable, and records the oldest segment that recovery needs.</summary>
    Seal = 2,

    /// <summary>Live records copied forward out of the oldest segment.</summary>
    Copies = 3,
}
