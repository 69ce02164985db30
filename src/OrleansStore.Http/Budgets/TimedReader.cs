using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using PipeRead = System.IO.Pipelines.ReadResult;

namespace OrleansStore.Http.Budgets;

/// <summary>Reads the pieces of a body until a deadline. A timer is started only if a read has to wait.</summary>
/// <remarks>
/// The deadline cancels the pending read rather than a token, because a read that is cancelled by its token leaves the server's reader unusable.
/// </remarks>
/// <param name="reader">The body.</param>
/// <param name="body">The body's share of the budget.</param>
/// <param name="limit">How long reading may take.</param>
/// <param name="time">The clock of the budget.</param>
internal sealed class TimedReader(PipeReader reader, BodyLease body, TimeSpan limit, TimeProvider time) : IDisposable
{
    private long _started = time.GetTimestamp();
    private ITimer? _timer;

    /// <summary>Whether the bytes are discarded. Reading then continues even after the body was evicted.</summary>
    public bool IsDraining { get; init; }

    /// <summary>The time until the deadline; zero or negative after it.</summary>
    public TimeSpan Remaining => limit - time.GetElapsedTime(_started);

    /// <summary>Counts the time limit from now.</summary>
    public void Restart() => _started = time.GetTimestamp();

    /// <summary>Reads the next piece.</summary>
    /// <param name="cancellationToken">Is checked before each wait. To end a wait, also call <see cref="PendingRead.Cancel"/>.</param>
    /// <returns>The piece, which must be passed to <see cref="AdvanceTo"/>, or null after the deadline or an eviction.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<PipeRead?> ReadAsync(CancellationToken cancellationToken = default)
    {
        body.IsStarted = true;
        if (reader.TryRead(out var result) && !result.IsCanceled)
        {
            return result;
        }

        while (true)
        {
            if (result.IsCanceled)
            {
                // A late timer of the previous request may have cancelled this read.
                reader.AdvanceTo(result.Buffer.Start, result.Buffer.Start);
            }

            cancellationToken.ThrowIfCancellationRequested();
            var left = Remaining;
            if (left <= TimeSpan.Zero || (body.IsEvicted && !IsDraining))
            {
                return null;
            }

            Arm(left);
            body.Await(reader, time.GetTimestamp());
            try
            {
                result = await reader.ReadAsync(CancellationToken.None);
            }
            catch (ConnectionResetException)
            {
                body.IsBroken = true;
                throw;
            }

            if (!result.IsCanceled)
            {
                return result;
            }
        }
    }

    /// <summary>Marks a piece, or its beginning, as consumed.</summary>
    public void AdvanceTo(ReadOnlySequence<byte> piece)
    {
        body.BytesRead += piece.Length;
        reader.AdvanceTo(piece.End);
    }

    public void Dispose()
    {
        _timer?.Dispose();
        body.Arrive();
    }

    private void Arm(TimeSpan left)
    {
        // Timers count whole milliseconds and may fire early.
        _timer ??= time.CreateTimer(
            static state => PendingRead.Cancel((PipeReader)state!), reader, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
    }
}
