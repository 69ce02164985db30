using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Client.Http.Multiplexing;

/// <summary>Translates an HTTP request into the head of a frame.</summary>
internal static class RequestFrames
{
    /// <summary>Writes the head. Returns false if a frame cannot carry it.</summary>
    public static bool TryWriteHead(HttpRequestMessage request, ReadOnlySpan<char> target, Span<byte> buffer, out int length)
    {
        var head = new HeadWriter(buffer);
        head.WriteRequestLine(request.Method.Method, target);
        foreach (var (name, values) in request.Headers.NonValidated)
        {
            // The credential belongs to the connection.
            if (name != HeaderNames.Authorization)
            {
                head.WriteHeader(name, values.ToString());
            }
        }

        if (request.Content is { } content && content.Headers.NonValidated.TryGetValues(HeaderNames.ContentType, out var type))
        {
            // An HTTP server removes the spaces around a value.
            head.WriteHeader(HeaderNames.ContentType, type.ToString().Trim(' '));
        }

        return head.TryFinish(out length);
    }
}
