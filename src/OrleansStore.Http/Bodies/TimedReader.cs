using System.Buffers;
using System.IO.Pipelines;
using OrleansStore.Http.Problems;
using PipeRead = System.IO.Pipelines.ReadResult;

namespace OrleansStore.Http.Bodies;

/// <summary>Reads the pieces of a body until a deadline. A timer is started only if a read has to wait.</summary>
/// <remarks>
/// The deadline cancels the pending read rather than a token, because a read that is cancelled by its token leaves the server's reader unusable.
/// </remarks>
/// <param name="exchange">The request.</param>
/// <param name="limit">How long reading may take; null for the rest of the request's time.</param>
internal sealed class TimedReader(Exchange exchange, TimeSpan? limit = null) : IDisposable
{
    private readonly PipeReader _reader = exchange.Http.Request.BodyReader;
    private readonly TimeSpan _end = limit is { } time ? exchange.Elapsed + time : exchange.Timeout;
    private readonly bool _isDraining = limit is not null;
    private ITimer? _timer;

    /// <summary>The reason why no piece was read. Nothing was proposed. The connection closes, because the rest of the body may still arrive.</summary>
    public Problem Failure => exchange.Body.IsGivenUp
        ? Problem.Throttled("Too many bytes of request bodies are under way, and this one came too slowly. Nothing was proposed.")
            with { ClosesConnection = true }
        : TooSlow() with { ClosesConnection = true };

    /// <summary>The answer to a body that came too late for its deadline.</summary>
    public static Problem TooSlow() => new(ProblemTypes.Unavailable, "The body did not arrive before the deadline. Nothing was proposed.");

    /// <summary>Reads the next piece.</summary>
    /// <returns>The piece, which must be passed to <see cref="AdvanceTo"/>, or null for the reason in <see cref="Failure"/>.</returns>
    public async ValueTask<PipeRead?> ReadAsync()
    {
        exchange.Body.IsStarted = true;
        if (_reader.TryRead(out var result) && !result.IsCanceled)
        {
            return result;
        }

        while (true)
        {
            if (result.IsCanceled)
            {
                // A late timer of the previous request may have cancelled this read.
                _reader.AdvanceTo(result.Buffer.Start, result.Buffer.Start);
            }

            var left = _end - exchange.Elapsed;
            if (left <= TimeSpan.Zero || (exchange.Body.IsGivenUp && !_isDraining))
            {
                return null;
            }

            Arm(left);
            exchange.Body.Await(_reader, exchange.Facade.Time.GetTimestamp());
            result = await _reader.ReadAsync(CancellationToken.None);
            if (!result.IsCanceled)
            {
                return result;
            }
        }
    }

    /// <summary>Marks a whole piece as consumed.</summary>
    public void AdvanceTo(ReadOnlySequence<byte> piece)
    {
        exchange.Body.BytesRead += piece.Length;
        _reader.AdvanceTo(piece.End);
    }

    public void Dispose()
    {
        _timer?.Dispose();
        exchange.Body.Arrive();
    }

    private void Arm(TimeSpan left)
    {
        // Timers count whole milliseconds and may fire early.
        _timer ??= exchange.Facade.Time.CreateTimer(
            static reader => PendingRead.Cancel((PipeReader)reader!), _reader, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
    }
}
