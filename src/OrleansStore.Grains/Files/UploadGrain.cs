using System.Threading.Channels;
using Orleans.Placement;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Files;

/// <summary>Feeds the batches of a remote caller into one request of this silo. It asks for a batch only when the store has taken the one before.</summary>
[PreferLocalPlacement]
internal sealed class UploadGrain(IStoreRouter router, ClusterClientGate gate, TimeProvider time) : TransferGrain(router, gate, time), IUploadGrain
{
    private readonly Channel<ReadOnlyMemory<byte>[]> _batches = Channel.CreateBounded<ReadOnlyMemory<byte>[]>(1);

    // The request completes it when it waits for a batch. It is replaced before that batch is delivered.
    private volatile TaskCompletionSource _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<RouterAnswer<FileOutcome>>? _write;
    private TimeSpan _longestWait;

    public ValueTask<RouterAnswer<FileOutcome>> BeginAsync(SecretToken? token, string keyspace, RouterRequest<FileOutcome> write, TimeSpan timeout)
    {
        if (_write is not null)
        {
            return new(Misused<FileOutcome>("The upload has already begun. Use a new random grain key for each transfer."));
        }

        if (write is IHasBody { Body: var body } withBody)
        {
            write = withBody.With(body with { Rest = ReceiveAsync(body.Length - FileBatches.LengthOf(body.Pieces)) });
        }

        _longestWait = TimeSpan.FromTicks(Math.Clamp(timeout.Ticks / 2, 0, IdleTimeout.Ticks / 2));
        _write = RouterFor(token, keyspace).ExecuteAsync(write, timeout).AsTask();
        return AwaitProgressAsync(_write);
    }

    public ValueTask<RouterAnswer<FileOutcome>> ContinueAsync(ReadOnlyMemory<byte>[] batch)
    {
        if (_write is null)
        {
            // The former activation may have had the whole body.
            return new(Lost<FileOutcome>(ErrorCode.OutcomeUnknown));
        }

        if (batch.Length > 0)
        {
            if (!_wanted.Task.IsCompleted)
            {
                return new(Misused<FileOutcome>("The upload did not ask for more bytes."));
            }

            _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _batches.Writer.TryWrite(batch);
        }

        return AwaitProgressAsync(_write);
    }

    public ValueTask<RouterAnswer<FileOutcome>> ContinuePackedAsync(byte[][] batch) => ContinueAsync(FileBatches.Unpack(batch));

    /// <summary>Ends an activation whose first call was refused before it reached the grain.</summary>
    public void EndIfUnused()
    {
        if (_write is null)
        {
            DeactivateOnIdle();
        }
    }

    // The body then ends before its declared length, so the request fails and frees its buffers.
    protected override Task ReleaseAsync()
    {
        _batches.Writer.TryComplete();
        return Task.CompletedTask;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReceiveAsync(long length)
    {
        while (length > 0)
        {
            _wanted.TrySetResult();
            if (!await _batches.Reader.WaitToReadAsync() || !_batches.Reader.TryRead(out var batch))
            {
                yield break;
            }

            length -= FileBatches.LengthOf(batch);
            foreach (var piece in batch)
            {
                yield return piece;
            }
        }
    }

    private async ValueTask<RouterAnswer<FileOutcome>> AwaitProgressAsync(Task<RouterAnswer<FileOutcome>> write)
    {
        KeepAlive();
        Task progress = Task.WhenAny(write, _wanted.Task).WaitAsync(_longestWait, Time);
        await progress.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!write.IsCompleted)
        {
            return new() { Result = new FileOutcome(IsPending: true, WantsBytes: _wanted.Task.IsCompleted) };
        }

        DeactivateOnIdle();
        return await write;
    }
}
