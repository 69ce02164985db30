using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.KeyValue;

/// <summary>Response handling that all writes of a single key share.</summary>
internal static class KeyedWrites
{
    /// <summary>Sets the ETag to the revision of the written record.</summary>
    /// <remarks>A write under a lock of another bucket may have none. The tag "0" would mean that there is no record.</remarks>
    public static void Tag(Exchange exchange, WriteResult result)
    {
        if (result.Revision != Revision.None)
        {
            exchange.Response.Headers.ETag = Texts.EntityTag(result.Revision);
        }
    }

    /// <summary>Responds with the reason why nothing changed. If a condition failed, the response has the ETag of the current record.</summary>
    public static async Task RefuseAsync(Exchange exchange, StoreKey key, WriteResult result, bool isDocument = false)
    {
        if (result.Status == WriteStatus.PreconditionFailed
            && await (isDocument ? PresentRecord.FindDocumentRevisionAsync(exchange, key) : PresentRecord.FindRevisionAsync(exchange, key))
                is { Value: > 0 } present)
        {
            exchange.Response.Headers.ETag = Texts.EntityTag(present);
        }

        await Reply.ProblemAsync(exchange, ProblemDetails.Of(result, exchange.Store.Shortage));
    }
}
