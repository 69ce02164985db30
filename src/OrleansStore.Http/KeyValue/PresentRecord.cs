using OrleansStore.Files.Requests;
using OrleansStore.Indexes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Http.KeyValue;

/// <summary>Reads the current record or file after a failed condition, so that the caller can retry without a separate read.</summary>
internal static class PresentRecord
{
    // The refusal is already known, so it should not wait for a bucket that has just lost its leader.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Returns the revision of a record or file, or <see cref="Revision.None"/> if there is none. Returns null if the read times out or is not authorized.
    /// </summary>
    public static async ValueTask<Revision?> FindRevisionAsync(Exchange exchange, StoreKey key, string? keyspace = null)
    {
        if (key.Namespace == NamespaceId.Files)
        {
            var (isServed, file) = await TryReadAsync(exchange, new OpenFileRequest(key.GetText()), keyspace);
            file?.Dispose();
            return isServed ? file?.Info.Revision ?? Revision.None : null;
        }

        return await FindAsync(exchange, key, keyspace) switch
        {
            { Status: ReadStatus.Found } found => found.Record!.ModifyRevision,
            { Status: ReadStatus.NotFound } => Revision.None,
            _ => null,
        };
    }

    /// <summary>As <see cref="FindRevisionAsync"/>, for the document whose id has an escaped key.</summary>
    public static async ValueTask<Revision?> FindDocumentRevisionAsync(Exchange exchange, StoreKey key, string? keyspace = null)
    {
        var revision = await FindRevisionAsync(exchange, key, keyspace);
        return revision == Revision.None && DocumentIds.TwinOf(key) is { } literal ? await FindRevisionAsync(exchange, literal, keyspace) : revision;
    }

    /// <summary>Reads a key's record. The result is null or has a failure status if the read times out or is not authorized.</summary>
    public static async ValueTask<ReadResult?> FindAsync(Exchange exchange, StoreKey key, string? keyspace = null) =>
        await TryReadAsync(exchange, new GetRequest(key, ReadConsistency.Linearizable), keyspace) is (true, var reply) ? reply.Result : null;

    private static async ValueTask<(bool IsServed, T Result)> TryReadAsync<T>(Exchange exchange, StoreRequest<T> request, string? keyspace)
    {
        if (exchange.Remaining <= TimeSpan.Zero)
        {
            return default;
        }

        try
        {
            var context = exchange.Enter(isWrite: false);
            var inTime = context with { Timeout = context.Timeout < ReadTimeout ? context.Timeout : ReadTimeout };
            var store = keyspace is null ? exchange.Store : await exchange.Store.OpenKeyspaceAsync(keyspace, exchange.Http.RequestAborted);
            return (true, await store.ExecuteAsync(request, inTime, exchange.Http.RequestAborted));
        }
        catch (StoreException)
        {
            // The present record is extra information, and a caller who may write is not always allowed to read.
            return default;
        }
    }
}
