using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Files;

/// <summary>The quota of files in the selected keyspace, for commands that copy many files.</summary>
internal static class FileQuota
{
    /// <summary>Returns the bytes that the quota has left, or null if there is no quota or it cannot be read.</summary>
    /// <param name="session">Selects the keyspace.</param>
    /// <param name="onUnknown">Gets the reason if the quota cannot be read.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public static async Task<long?> FindFreeBytesAsync(CliSession session, Action<string>? onUnknown, CancellationToken cancellationToken)
    {
        try
        {
            var keyspace = await session.Connection.MeasureKeyspaceAsync(session.Keyspace ?? StoreKeyspace.DefaultName, cancellationToken);
            return keyspace is { Policy.QuotaFileBytes: { } quota, Usage.FileBytes: var used } ? Math.Max(0, quota - used) : null;
        }
        catch (StoreException refusal) when (refusal.Code is ErrorCode.Forbidden or ErrorCode.Unavailable)
        {
            // The rights on a directory, and the buckets of its files, are enough to change it.
            onUnknown?.Invoke(refusal.Message);
            return null;
        }
    }
}
