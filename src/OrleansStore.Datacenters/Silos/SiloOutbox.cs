using System.Buffers;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Datacenters.Silos;

/// <summary>The bounded, ordered queue of frames for one other silo. It has many writers and sends one batch at a time. Lost batches are not resent.</summary>
/// <param name="to">The silo.</param>
/// <param name="cluster">Delivers batches.</param>
/// <param name="logger">The logger.</param>
/// <param name="onMisplaced">Called with the buckets that the target silo received frames for but does not host.</param>
internal sealed partial class SiloOutbox(SiloName to, ISiloCluster cluster, ILogger logger, Action<SiloName, ImmutableArray<BucketId>> onMisplaced)
{
    /// <summary>The maximum number of queued bytes (invariant "everything is bounded"). It exceeds the largest payload.</summary>
    public const int MaxQueuedBytes = 16 << 20;

    // A buffer that has grown beyond this size during a burst is released.
    private const int MaxKeptBytes = 1 << 20;

    private readonly Lock _gate = new();
    private ArrayBufferWriter<byte> _filling = new();
    private ArrayBufferWriter<byte> _sending = new();
    private bool _isSending;
    private volatile bool _isClosed;

    /// <summary>Queues a frame. Neither blocks nor throws.</summary>
    /// <returns>False if the queue is full or the silo is gone. The frame is then dropped.</returns>
    public bool TryAdd(in SiloFrame frame)
    {
        lock (_gate)
        {
            if (_isClosed || _filling.WrittenCount + frame.Length > MaxQueuedBytes)
            {
                return false;
            }

            if (_filling.WrittenCount == 0)
            {
                _filling.Write([SiloFrame.FormatVersion]);
            }

            frame.WriteTo(_filling);
            if (_isSending)
            {
                return true;
            }

            _isSending = true;
        }

        // Send on another thread, because the caller may be running a bucket's turn.
        _ = Task.Factory.StartNew(SendAllAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
        return true;
    }

    /// <summary>Drops all queued frames. Called when the silo is gone.</summary>
    public void Close() => _isClosed = true;

    private async Task SendAllAsync()
    {
        while (TryTake() is { } batch)
        {
            try
            {
                var misplaced = await cluster.DeliverAsync(to, batch);
                if (!misplaced.IsDefaultOrEmpty)
                {
                    onMisplaced(to, misplaced);
                }
            }
            catch (IOException reason)
            {
                // The batch is lost, as on a broken connection. Raft resends the messages it needs, and callers have deadlines.
                LogLost(logger, to, batch.Length, reason.Message);
            }
        }
    }

    private ReadOnlyMemory<byte>? TryTake()
    {
        lock (_gate)
        {
            if (_filling.WrittenCount == 0 || _isClosed)
            {
                _isSending = false;
                return null;
            }

            (_filling, _sending) = (_sending, _filling);
            _filling = _filling.Capacity > MaxKeptBytes ? new ArrayBufferWriter<byte>() : _filling;
            _filling.ResetWrittenCount();
            return _sending.WrittenMemory;
        }
    }

    [LoggerMessage(6211, LogLevel.Debug, "{Bytes} bytes to silo {Silo} were lost: {Reason}")]
    private static partial void LogLost(ILogger logger, SiloName silo, int bytes, string reason);
}
