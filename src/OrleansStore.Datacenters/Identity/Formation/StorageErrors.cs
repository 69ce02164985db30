using OrleansStore.Storage.Files;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Classifies the errors of an <see cref="IFormationStorage"/>.</summary>
internal static class StorageErrors
{
    /// <summary>Whether a write failed for lack of space, in a folder or in a database. The stored state is then unchanged.</summary>
    public static bool IsDiskFull(Exception exception) => exception is DiskFullException or StoreException { Code: ErrorCode.DiskFull };
}
