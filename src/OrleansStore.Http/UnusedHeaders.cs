using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http;

/// <summary>Refuses request headers that promise the caller something, such as a precondition, on a route that would ignore them.</summary>
internal static class UnusedHeaders
{
    /// <summary>Returns the problem with the request, or null if there is none.</summary>
    public static Problem? Refuse(Exchange exchange) =>
        HttpMethods.IsGet(exchange.Method) || exchange.IsHead ? RefuseInRead(exchange)
        : exchange.Operation is { } operation ? RefuseConditions(exchange, operation) ?? RefuseRecordHeaders(exchange, operation)
        : null;

    // A linearizable read is at least as new as any position, so the header is harmless there.
    private static Problem? RefuseInRead(Exchange exchange)
    {
        var query = exchange.Target.Query;
        var isIgnored = !query.IsEmpty
            && exchange.Headers.ContainsKey(HeaderNames.Position)
            && !QueryParameters.Has(query, ReadLevel.SeenParameter)
            && (QueryParameters.Has(query, ConsistencyText.Parameter) || QueryParameters.Has(query, ReadLevel.StalenessParameter))
            && !query.Contains($"{ConsistencyText.Parameter}=linearizable", StringComparison.Ordinal);
        return isIgnored ? ResponseOnly(HeaderNames.Position, ReadLevel.SeenParameter) : null;
    }

    private static Problem? RefuseConditions(Exchange exchange, string operation)
    {
        var headers = exchange.Headers;

        // If-Match takes the place of the date (RFC 9110, section 13.1.4).
        if (headers.IfUnmodifiedSince.Count > 0 && headers.IfMatch.Count == 0)
        {
            return Problem.BadRequest("If-Unmodified-Since is not supported, because a time does not identify a version. Use If-Match with the ETag.");
        }

        var isHandled = operation switch
        {
            "putKey" or "incrementKey" or "deleteKey" or "deleteKeys" or "putKeyspace" or "putUser" or "putRole" => true,
            "putDocument" or "patchDocument" or "deleteDocument" => true,
            "putFile" or "changeFile" or "deleteFile" or "deleteFiles" or "commitUpload" => true,

            // Deleting a keyspace that does not exist fails anyway.
            "deleteKeyspace" => headers.IfMatch == "*" && headers.IfNoneMatch.Count == 0,
            _ => false,
        };
        if (isHandled || (headers.IfMatch.Count == 0 && headers.IfNoneMatch.Count == 0))
        {
            return null;
        }

        var advice = operation == "transact" ? " Put the condition into the transaction." : "";
        return Problem.BadRequest($"{exchange.Method} {exchange.Route.Template} does not support If-Match or If-None-Match. Nothing was changed.{advice}");
    }

    // A caller that copies a record with its response headers would otherwise get a permanent record, or a file that was not verified.
    private static Problem? RefuseRecordHeaders(Exchange exchange, string operation)
    {
        if (operation is not ("putKey" or "putDocument" or "putFile" or "changeFile" or "putPart" or "commitUpload"))
        {
            return null;
        }

        var query = exchange.Target.Query;
        return exchange.Headers.ContainsKey(HeaderNames.Lease) && !QueryParameters.Has(query, "lease") ? ResponseOnly(HeaderNames.Lease, "lease")
            : exchange.Headers.ContainsKey(HeaderNames.Expires) && !QueryParameters.Has(query, "ttl") ? ResponseOnly(HeaderNames.Expires, "ttl")
            : operation is "putKey" or "putDocument" ? null
            : exchange.Headers.ContainsKey(FileText.ChecksumHeader) && !QueryParameters.Has(query, "crc32c") ? ResponseOnly(FileText.ChecksumHeader, "crc32c")
            : exchange.Headers.ContainsKey(FileText.MetadataHeader) ? ResponseOnly(FileText.MetadataHeader, $"{FileText.MetadataParameterPrefix}NAME")
            : null;
    }

    private static Problem ResponseOnly(string header, string parameter) =>
        Problem.BadRequest($"{header} is a response header and has no effect in a request. Use the query parameter {parameter}.");
}
