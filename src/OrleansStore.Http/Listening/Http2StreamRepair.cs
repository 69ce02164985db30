using System.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace OrleansStore.Http.Listening;

/// <summary>Works around a race in Kestrel 10.0 that loses the HTTP/2 response after one that was larger than the client's window.</summary>
/// <remarks>
/// <para>A window update can schedule a stream whose last frame has just been written. The write loop skips that stream, but leaves it marked as scheduled.
/// Kestrel reuses the object for a later request, whose response is then never scheduled. No public API clears the mark or prevents the reuse.</para>
/// <para>If the stream really is still in the queue, clearing the mark costs one more pass of the write loop. On a runtime without these fields, this class
/// does nothing, and its tests fail.</para>
/// </remarks>
internal static class Http2StreamRepair
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Type? StreamType =
        typeof(IHttp2StreamIdFeature).Assembly.GetType("Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Stream");

    private static readonly FieldInfo? Output = StreamType?.GetField("_http2Output", Private);
    private static readonly FieldInfo? IsScheduled = Output?.FieldType.GetField("_isScheduled", Private);
    private static readonly object BoxedFalse = false;

    /// <summary>A middleware that clears the mark of an earlier request. It must come before anything that writes to the response.</summary>
    public static Task ServeAsync(HttpContext http, RequestDelegate next)
    {
        if (IsScheduled?.FieldType == typeof(bool) && StreamType!.IsInstanceOfType(http.Features))
        {
            IsScheduled.SetValue(Output!.GetValue(http.Features), BoxedFalse);
        }

        return next(http);
    }
}
