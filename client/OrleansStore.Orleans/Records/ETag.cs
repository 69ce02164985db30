using System.Globalization;

namespace OrleansStore.Orleans.Records;

/// <summary>An ETag is the revision of a record in decimal. A bucket never reuses a revision, even for a key that was deleted and written again.</summary>
internal static class ETag
{
    /// <summary>Returns the guard that a record still has an ETag, or null if no record can have it.</summary>
    public static Guard? ToGuard(StoreKey key, string? etag) =>
        ulong.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) && revision > 0
            ? Guard.RevisionIn(key, new Revision(revision))
            : null;
}
