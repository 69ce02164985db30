namespace OrleansStore.Http.KeyValue;

/// <summary>Finds what is there after a condition failed, so that the caller need not ask before it tries again.</summary>
internal static class PresentRecord
{
    // The refusal is known: it is not to wait for a bucket that has just lost its leader.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    /// <summary>The revision of a key's record; <see cref="Revision.None"/> where there is no record, null where nobody can tell in time, or may not tell this caller.</summary>
    public static async ValueTask<Revision?> FindRevisionAsync(Exchange exchange, StoreKey key, string? keyspace = null) => await FindAsync(exchange, key, keyspace) switch
    {
        { Status: ReadStatus.Found } found => found.Record!.ModifyRevision,
        { Status: ReadStatus.NotFound } => Revision.None,
        _ => null,
    };

    /// <summary>What a key's record is; null where nobody can tell in time, or may not tell this caller.</summary>
    public static async ValueTask<ReadResult?> FindAsync(Exchange exchange, StoreKey key, string? keyspace = null)
    {
        if (exchange.Remaining <= TimeSpan.Zero)
        {
            return null;
        }

        try
        {
            var context = exchange.Enter(isWrite: false);
            var inTime = context with { Timeout = context.Timeout < Patience ? context.Timeout : Patience };
            var store = keyspace is null ? exchange.Store : await exchange.Store.OpenKeyspaceAsync(keyspace, exchange.Http.RequestAborted);
            var reply = await store.ReadAsync(key, ReadConsistency.Linearizable, inTime, exchange.Http.RequestAborted);
            return reply.Result;
        }
        catch (StoreException)
        {
            // The present record is extra information, and a caller who may write is not always allowed to read.
            return null;
        }
    }
}
