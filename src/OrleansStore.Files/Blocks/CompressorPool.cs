using ZstdSharp;

namespace OrleansStore.Files.Blocks;

/// <summary>Compresses and decompresses frames with Zstandard. Safe for concurrent use.</summary>
/// <remarks>
/// A context is held only during one call, so there are about as many as processors, however many transfers run. Each has a spare buffer that receives the
/// result and then changes places with the frame's buffer. That saves a copy, and a transfer never waits for a second frame while it holds one.
/// </remarks>
internal sealed class CompressorPool
{
    private const int Level = 1;

    private readonly Stack<Context> _idle = new();

    /// <summary>Compresses the payload of a frame, if that saves an eighth.</summary>
    /// <param name="frame">The frame. It is unchanged if the result is false.</param>
    /// <param name="length">The length of the payload, which is updated.</param>
    public bool TryCompress(Frame frame, ref int length)
    {
        var context = Rent();
        try
        {
            // The compressor gets the whole buffer, because it also gives up on some inputs whose result would just fit.
            var plain = frame.Buffer.AsSpan(FrameFormat.HeaderBytes, length);
            if (!context.Compressor.TryWrap(plain, context.Spare.AsSpan(FrameFormat.HeaderBytes), out var written) || written * 8 > length * 7)
            {
                return false;
            }

            (frame.Buffer, context.Spare, length) = (context.Spare, frame.Buffer, written);
            return true;
        }
        finally
        {
            Return(context);
        }
    }

    /// <summary>Decompresses the payload of a frame.</summary>
    /// <returns>False if the payload is not valid, or does not expand to exactly <paramref name="plainBytes"/>.</returns>
    public bool TryDecompress(Frame frame, int length, int plainBytes)
    {
        var context = Rent();
        try
        {
            var packed = frame.Buffer.AsSpan(FrameFormat.HeaderBytes, length);
            if (!context.Decompressor.TryUnwrap(packed, context.Spare.AsSpan(FrameFormat.HeaderBytes, plainBytes), out var written) || written != plainBytes)
            {
                return false;
            }

            (frame.Buffer, context.Spare) = (context.Spare, frame.Buffer);
            return true;
        }
        catch (ZstdException)
        {
            return false;
        }
        finally
        {
            Return(context);
        }
    }

    /// <summary>Frees the contexts that are not in use.</summary>
    public void Clear()
    {
        lock (_idle)
        {
            while (_idle.TryPop(out var context))
            {
                context.Dispose();
            }
        }
    }

    private Context Rent()
    {
        lock (_idle)
        {
            return _idle.TryPop(out var context) ? context : new Context();
        }
    }

    private void Return(Context context)
    {
        lock (_idle)
        {
            _idle.Push(context);
        }
    }

    private sealed class Context : IDisposable
    {
        private Compressor? _compressor;
        private Decompressor? _decompressor;

        public byte[] Spare { get; set; } = Frame.AllocateBuffer();

        public Compressor Compressor => _compressor ??= new Compressor(Level);

        public Decompressor Decompressor => _decompressor ??= new Decompressor();

        public void Dispose()
        {
            _compressor?.Dispose();
            _decompressor?.Dispose();
        }
    }
}
