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

    private const int TransferChunkBytes = 256 * 1024;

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
    public bool HasLeft { get => _hasLeft; set => _hasLeft = value; }

    public ReadOnlyMemory<byte> Bytes => _bytes;

    /// <summary>Whether the bytes are those of a file. The timeout of a transfer counts from its last progress.</summary>
    public bool IsTransfer { get; init; }

    /// <summary>Called whenever a chunk of a transfer has been sent.</summary>
    public Action? OnProgress { get; set; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        _hasLeft = true;
        return IsTransfer ? TransferAsync(stream, cancellationToken) : stream.WriteAsync(_bytes, cancellationToken).AsTask();
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _bytes.Length;
        return true;
    }

    private async Task TransferAsync(Stream stream, CancellationToken cancellationToken)
    {
        for (var sent = 0; sent < _bytes.Length; sent += TransferChunkBytes)
        {
            await stream.WriteAsync(_bytes.Slice(sent, Math.Min(TransferChunkBytes, _bytes.Length - sent)), cancellationToken).ConfigureAwait(false);
            OnProgress?.Invoke();
        }
    }
}
