using System.Diagnostics;
using Microsoft.AspNetCore.Http;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Http.Tracing;

/// <summary>The server spans of the REST and S3 fronts. They contain no path, query or header, because those hold keys and credentials.</summary>
internal static class HttpSpans
{
    /// <summary>Starts a span below the caller's <c>traceparent</c>. Returns null if the request is neither sampled nor explained.</summary>
    public static TraceSpan? Start(HttpContext http, string name, string datacenter, bool isExplained, TimeProvider time)
    {
        var header = http.Request.Headers.TraceParent;
        var parent = StoreActivities.ParentOf(header.Count == 1 ? header[0] : null);
        return TraceSpan.StartRequest(name, ActivityKind.Server, parent, datacenter, isExplained, time);
    }

    public static void End(TraceSpan? span, HttpContext http)
    {
        if (span is null)
        {
            return;
        }

        if (http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted)
        {
            span.End("CallerGaveUp", isError: false);
            return;
        }

        var code = http.Response.StatusCode;
        span.SetTag("http.response.status_code", code).End(status: null, isError: code >= StatusCodes.Status500InternalServerError);
    }
}
