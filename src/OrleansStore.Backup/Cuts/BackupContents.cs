using OrleansStore.Buckets.Restores;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Backup.Cuts;

/// <summary>Decides which kinds of records a backup holds. The store's own records are left out unless they are named here.</summary>
internal static class BackupContents
{
    /// <param name="record">A record of any namespace.</param>
    /// <param name="withCredentials">Whether the backup is encrypted, and may therefore hold token hashes and S3 secrets.</param>
    /// <remarks>A record that still has an owner is left out. See <see cref="LeasedRecords"/>.</remarks>
    public static bool Includes(StoreRecord record, bool withCredentials) => record.Owner is null && Includes(record.Key, withCredentials);

    /// <summary>Whether a backup holds the record of a key, if that has no owner.</summary>
    public static bool Includes(StoreKey stored, bool withCredentials)
    {
        var key = stored.Bytes.Span;
        if (stored.Namespace == NamespaceId.System)
        {
            // Locks, leases, outbox messages and statistics mean something only in the store that made them.
            var rest = key.StartsWith(AccessRecords.Prefix.Span) ? key[AccessRecords.Prefix.Length..] : [];
            return rest.StartsWith("u/"u8) || rest.StartsWith("r/"u8) || (withCredentials && rest.StartsWith("c/"u8));
        }

        // A restore builds the indexes again.
        return stored.Namespace != NamespaceId.Indexes
            && (stored.Namespace != NamespaceId.Contents || ContentKeys.KindOf(key) is ContentKind.Block or ContentKind.Layout);
    }

    /// <summary>Gives a versioned file whose lease has ended an expiry, so that a restore keeps it as an old version.</summary>
    public static StoreRecord KeepVersion(StoreRecord record) =>
        record.Owner is not null && RestoreRules.OutlivesExpiry(record.Key.Namespace, record.Value.Span)
            ? record with { Owner = null, ExpiresAt = new WallTime(FileRecordLayout.Decode(record).Modified.ToUnixTimeMilliseconds()) }
            : record;
}
