using System.Buffers.Binary;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Transfer;

/// <summary>Sends a block to the first disk of a chain, which passes it on to the others. It reports the outcome of each copy exactly once.</summary>
internal sealed class ChainWriter
{
    /// <summary>The time after which a successor that takes no frames is dropped.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(2);

    // The limit for a chain that has all frames or is needed. It includes the syncs, which can be slow on a disk that works.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(30);

    private readonly BlockStream _stream;
    private readonly string _remote;
    private readonly List<BlockCopy> _open;
    private readonly Action<BlockCopy, StoreException?> _report;
    private volatile bool _isOptional;
    private volatile string? _dropReason;

    /// <param name="channel">The channel to the first disk.</param>
    /// <param name="request">The write, with its first frame.</param>
    /// <param name="report">Receives each copy, with null if it is synced. It must not block.</param>
    public ChainWriter(BlockChannel channel, DiskRequest request, Action<BlockCopy, StoreException?> report)
    {
        (_remote, _open, _report) = (channel.Remote, [.. request.Copies], report);
        _stream = channel.Open(request.Encode());
        _stream.AssumeCredit(request.FrameCount);
    }

    /// <summary>Whether frames wait for the chain.</summary>
    public bool HasBacklog => _stream.HasBacklog;

    /// <summary>Encodes the outcome of a copy: the random bits of its id (8 bytes, little-endian) and its failure, if any.</summary>
    public static byte[] EncodeResult(BlockCopy copy, StoreException? failure)
    {
        byte[] result = [.. new byte[sizeof(ulong)], .. Message.EncodeFailure(failure)];
        BinaryPrimitives.WriteUInt64LittleEndian(result, copy.Id.Random);
        return result;
    }

    /// <summary>Queues the next frame. The caller keeps its own share of the frame.</summary>
    public void Send(Frame frame) => _stream.Send(frame);

    /// <summary>Has the chain dropped if it stalls, so that it does not hold memory that others need.</summary>
    public void MakeOptional() => _isOptional = true;

    /// <summary>Fails the copies that are not synced yet.</summary>
    public void Drop(string reason)
    {
        _dropReason = reason;
        _stream.Changed.Set();
    }

    /// <summary>Collects the outcomes. It ends when all copies were reported, and does not fail.</summary>
    public async Task RunAsync()
    {
        using var stream = _stream;
        while (true)
        {
            var (next, isEnded) = (stream.Changed.Next, stream.Ended.IsCancellationRequested);
            while (stream.TryTakeResult() is { } result)
            {
                Report(result);
            }

            if (isEnded || FindFailure() is not null)
            {
                var failure = stream.Failure ?? new StoreException(ErrorCode.Unavailable, $"{_remote} {FindFailure() ?? "gave no result"}.", isTransient: true);
                _open.ForEach(copy => _report(copy, failure));
                return;
            }

            await stream.Changed.WaitAsync(next, StallTimeout / 4, CancellationToken.None);
        }
    }

    private string? FindFailure() => _dropReason ?? (_stream.IdleTime is var idle && idle >= (_isOptional && HasBacklog ? StallTimeout : SilenceTimeout)
        ? $"made no progress for {idle.TotalSeconds:0} s"
        : null);

    private void Report(byte[] result)
    {
        var isWellFormed = result.Length is sizeof(ulong) or >= sizeof(ulong) + sizeof(ushort);
        var index = isWellFormed ? _open.FindIndex(copy => copy.Id.Random == BinaryPrimitives.ReadUInt64LittleEndian(result)) : -1;
        if (index < 0)
        {
            Drop("gave an invalid result");
            return;
        }

        var copy = _open[index];
        _open.RemoveAt(index);
        _report(copy, Message.DecodeFailure(result.AsSpan(sizeof(ulong))));
    }
}
