using System.Buffers;
using System.Net;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Client.Http.Multiplexing;

/// <summary>A request that waits for its response. The result is null if the server has declined it.</summary>
/// <remarks>Callers continue on the thread pool, so that one which blocks cannot stop the reader of the connection.</remarks>
/// <param name="request">The request.</param>
/// <param name="maxBodyBytes">The size limit of a response.</param>
internal sealed class PendingCall(HttpRequestMessage request, int maxBodyBytes)
    : TaskCompletionSource<HttpResponseMessage?>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private ArrayBufferWriter<byte>? _parts;
    private long _bodyBytes;

    public uint Id { get; set; }

    /// <summary>Adds a piece of the body. Beyond the size limit, only its length is counted.</summary>
    public void AddPart(ReadOnlySpan<byte> part)
    {
        _bodyBytes += part.Length;
        _parts = _bodyBytes <= maxBodyBytes ? _parts ?? new(4 * Frame.MaxBodyBytes) : null;
        _parts?.Write(part);
    }

    /// <summary>Creates the response from its last frame. An oversized one has its true <c>Content-Length</c>, and no body.</summary>
    /// <exception cref="InvalidDataException">The frame is invalid.</exception>
    public HttpResponseMessage ReadResponse(ReadOnlySpan<byte> payload)
    {
        var head = new HeadReader(payload);
        var response = new HttpResponseMessage((HttpStatusCode)head.ReadStatus()) { RequestMessage = request };
        string? contentType = null;
        while (head.TryReadHeader(out var name, out var value))
        {
            if (name == HeaderNames.ContentType)
            {
                contentType = value;
            }
            else
            {
                response.Headers.TryAddWithoutValidation(name, value);
            }
        }

        if (_bodyBytes == 0)
        {
            response.Content = new ByteArrayContent(head.Body.ToArray());
        }
        else
        {
            AddPart(head.Body);
            response.Content = new ReadOnlyMemoryContent(_parts?.WrittenMemory ?? default) { Headers = { ContentLength = _bodyBytes } };
        }

        if (contentType is not null)
        {
            response.Content.Headers.TryAddWithoutValidation(HeaderNames.ContentType, contentType);
        }

        return response;
    }
}
