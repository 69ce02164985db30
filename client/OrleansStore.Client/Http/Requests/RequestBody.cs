using System.Net;

namespace OrleansStore.Client.Http.Requests;

/// <summary>The body of one attempt, sent from memory that the caller owns. It records whether the attempt may have been sent.</summary>
/// <remarks>
/// The handler requests the body after it has a connection and has buffered the headers, which it sends together with the start of the body. So if the body was
/// never requested, no server has received a complete request.
/// </remarks>
internal sealed class RequestBody : HttpContent
{
    public const string Json = "application/json";

    private readonly ReadOnlyMemory<byte> _bytes;
    private volatile bool _hasLeft;

    /// <summary>Creates a body.</summary>
    /// <param name="bytes">The bytes. They are not copied, and this object does not release them.</param>
    /// <param name="contentType">Printable ASCII; empty for none.</param>
    public RequestBody(ReadOnlyMemory<byte> bytes, string contentType)
    {
        _bytes = bytes;
        if (contentType.Length > 0)
        {
            Headers.TryAddWithoutValidation(HeaderNames.ContentType, contentType);
        }
    }

    /// <summary>Whether the attempt may have been sent.</summary>
    public bool HasLeft => _hasLeft;

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        _hasLeft = true;
        return stream.WriteAsync(_bytes, cancellationToken).AsTask();
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _bytes.Length;
        return true;
    }
}
