using System.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Http.Listening;

/// <summary>Works around a race in Kestrel 11.0 that loses the HTTP/2 response after one that was larger than the client's window.</summary>
/// <remarks>
/// <para>A window update can schedule a stream whose last frame has just been written. The write loop skips that stream, but leaves it marked as scheduled.
/// Kestrel reuses the object for a later request, whose response is then never scheduled. No public API clears the mark or prevents the reuse.</para>
/// <para>If the stream really is still in the queue, clearing the mark costs one more pass of the write loop. On a runtime without these fields, this class
/// only warns.</para>
/// </remarks>
internal static partial class Http2StreamRepair
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Type? StreamType =
        typeof(IHttp2StreamIdFeature).Assembly.GetType("Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Stream");

    private static readonly FieldInfo? Output = FindOutput(StreamType);
    private static readonly FieldInfo? IsScheduled = FindMark(StreamType);
    private static readonly object BoxedFalse = false;

    /// <summary>A middleware that clears the mark of an earlier request. It must come before anything that writes to the response.</summary>
    public static Task ServeAsync(HttpContext http, RequestDelegate next)
    {
        if (IsScheduled is not null && StreamType!.IsInstanceOfType(http.Features))
        {
            IsScheduled.SetValue(Output!.GetValue(http.Features), BoxedFalse);
        }

        return next(http);
    }

    /// <summary>Warns if Kestrel's type of a stream, or the given one, lacks the fields.</summary>
    /// <returns>Whether it has warned.</returns>
    public static bool WarnIfUnavailable(ILogger logger, Type? streamType = null)
    {
        if (FindMark(streamType ?? StreamType) is not null)
        {
            return false;
        }

        LogUnavailable(logger, Environment.Version);
        return true;
    }

    private static FieldInfo? FindOutput(Type? stream) => stream?.GetField("_http2Output", Private);

    private static FieldInfo? FindMark(Type? stream) =>
        FindOutput(stream)?.FieldType.GetField("_isScheduled", Private) is { } mark && mark.FieldType == typeof(bool) ? mark : null;

    [LoggerMessage(
        5003,
        LogLevel.Warning,
        "The workaround for lost HTTP/2 responses does not fit .NET {Version}. If gRPC calls hang, run the release archive, which has its own runtime")]
    private static partial void LogUnavailable(ILogger logger, Version version);
}
