using System.Buffers;
using System.Security.Cryptography;
using OrleansStore.S3.Checksums;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Bodies;

/// <summary>The bytes of a body, as a stream that reports its end only after every signature and checksum has matched.</summary>
/// <remarks>
/// The store commits after the end, so a wrong body changes nothing. MD5 is the slowest step of an upload. It runs on another thread, directly on the server's
/// receive buffer, while the other hashes are computed and the reader stores the same bytes. Dispose of the stream asynchronously, before the request ends.
/// </remarks>
/// <param name="payload">The body; owned.</param>
/// <param name="claims">What the body must match.</param>
internal sealed class VerifiedBody(Payload payload, BodyClaims claims) : Stream
{
    // Below this, handing over to another thread costs more than it saves.
    private const int MinParallelBytes = 32 * 1024;

    private readonly IncrementalHash _md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
    private readonly RunningChecksum? _checksum = claims.Algorithm is { } algorithm ? new(algorithm) : null;
    private ReadOnlySequence<byte> _unread = ReadOnlySequence<byte>.Empty;
    private Task _hashing = Task.CompletedTask;
    private long _received;
    private bool _isVerified;

    public BodyClaims Claims => claims;

    /// <summary>A check that runs while the body arrives. If it fails, so does the reading.</summary>
    public Task Precondition { get; set; } = Task.CompletedTask;

    /// <summary>Whether a read was attempted, at which the server sends <c>100 Continue</c>.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>The MD5 of the body. It is empty before the end.</summary>
    public byte[] Md5 { get; private set; } = [];

    /// <summary>The checksum of the body. It is null before the end, and if the claims name no algorithm.</summary>
    public Checksum? Checksum { get; private set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _received - _unread.Length;
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty && !_isVerified)
        {
            await ReceiveAsync(cancellationToken);
        }

        var count = (int)Math.Min(buffer.Length, _unread.Length);
        _unread.Slice(0, count).CopyTo(buffer.Span);

        // Even an empty sequence refers to a buffer, which the server is about to reuse.
        _unread = count < _unread.Length ? _unread.Slice(count) : ReadOnlySequence<byte>.Empty;
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    public override async ValueTask DisposeAsync()
    {
        await _hashing;

        // If the precondition failed unnoticed, another error has already ended the request.
        await Precondition.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _unread = ReadOnlySequence<byte>.Empty;
        _md5.Dispose();
        _checksum?.Dispose();
        payload.Dispose();
        await base.DisposeAsync();
    }

    private async ValueTask ReceiveAsync(CancellationToken cancellationToken)
    {
        await _hashing;
        if (Precondition.IsCompleted)
        {
            await Precondition;
        }

        IsStarted = true;
        var piece = await payload.ReadAsync(cancellationToken);
        _received += piece.Length;
        if (_received > claims.Length || (piece.IsEmpty && _received < claims.Length))
        {
            throw S3Error.IncompleteBody.With($"The headers state {claims.Length} bytes, but {_received} arrived. Nothing was changed.");
        }

        if (_received > claims.Sizes.Max || (piece.IsEmpty && _received < claims.Sizes.Min))
        {
            throw (piece.IsEmpty ? S3Error.EntityTooSmall : S3Error.EntityTooLarge).With(
                $"The policy of the form allows a file of {claims.Sizes.Min} to {claims.Sizes.Max} bytes. Nothing was changed.");
        }

        if (piece.IsEmpty)
        {
            await Precondition;
            Verify();
            return;
        }

        Hash(piece);
        _unread = piece;
    }

    private void Hash(ReadOnlySequence<byte> piece)
    {
        if (piece.Length < MinParallelBytes)
        {
            AppendMd5(piece);
        }
        else
        {
            _hashing = Task.Factory.StartNew(() => AppendMd5(piece), CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
        }

        foreach (var segment in piece)
        {
            payload.Hash(segment.Span);
            _checksum?.Append(segment.Span);
        }
    }

    private void AppendMd5(ReadOnlySequence<byte> piece)
    {
        foreach (var segment in piece)
        {
            _md5.AppendData(segment.Span);
        }
    }

    private void Verify()
    {
        (Md5, Checksum) = (_md5.GetHashAndReset(), _checksum?.Finish());
        if (claims.Md5 is { } md5 && !md5.AsSpan().SequenceEqual(Md5))
        {
            throw Mismatch("MD5", Convert.ToBase64String(Md5), Convert.ToBase64String(md5));
        }

        if (payload.Trailer?.Name != (claims.HasTrailer ? claims.Algorithm!.Header : null))
        {
            throw S3Error.MalformedTrailer.With("The trailer of the body is not the one that the header x-amz-trailer announces. Nothing was changed.");
        }

        if ((payload.Trailer?.Value ?? claims.Checksum) is { } stated && stated != Checksum!.Value)
        {
            throw Mismatch(Checksum.Algorithm.Name, Checksum.Value, stated);
        }

        _isVerified = true;
    }

    private static S3Exception Mismatch(string name, string actual, string stated) =>
        S3Error.BadDigest.With($"The body has the {name} {actual}, but the request states {stated}. Nothing was changed.");
}
