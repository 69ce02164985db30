using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Sending;

/// <summary>Sends the events of one process to one queue. Only one append is in flight, so retries cannot change their order.</summary>
internal sealed class QueueSender
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private readonly Func<Append, Task> _call;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _clock;
    private readonly CancellationToken _stopped;
    private readonly GroupCommit<EventBatch> _commits;

    public QueueSender(Func<Append, Task> call, TimeSpan timeout, TimeProvider clock, CancellationToken stopped)
    {
        (_call, _timeout, _clock, _stopped) = (call, timeout, clock, stopped);
        _commits = new GroupCommit<EventBatch>(AppendAsync, int.MaxValue, timeout, clock);
    }

    public Task SendAsync(EventBatch batch) => _commits.AddAsync(batch, batch.Bytes.Length);

    private static bool IsTemporary(ErrorCode code) =>
        code is ErrorCode.OutcomeUnknown or ErrorCode.Unavailable or ErrorCode.Throttled or ErrorCode.AccessStale or ErrorCode.RequestExpired;

    private async Task AppendAsync(List<EventBatch> batches)
    {
        var (append, start, mayBeStored) = (new Append(Guid.NewGuid(), EventBatch.Join(batches)), _clock.GetTimestamp(), false);
        while (true)
        {
            try
            {
                await _call(append);
                return;
            }
            catch (Exception error) when (error is OrleansException or TimeoutException or OperationCanceledException or ObjectDisposedException)
            {
                // An error without a code comes from Orleans or from a silo that stops, and the grain may have received the call.
                var code = ProviderFailure.CodeOf(error) ?? ErrorCode.OutcomeUnknown;
                mayBeStored |= code == ErrorCode.OutcomeUnknown;
                if (!IsTemporary(code) || _clock.GetElapsedTime(start) >= _timeout || _stopped.IsCancellationRequested)
                {
                    throw mayBeStored
                        ? ProviderFailure.Create(ErrorCode.OutcomeUnknown, $"The events may or may not be delivered. The last attempt failed: {error.Message}")
                        : ProviderFailure.Create(code, error.Message);
                }
            }

            await Task.Delay(RetryPause, _clock, CancellationToken.None);
        }
    }
}
