using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Sends the requests that are too large or too long for one message of a cluster, through a grain for each transfer.</summary>
/// <param name="Grains">The cluster.</param>
/// <param name="Time">The clock.</param>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="Token">The caller's token; null for none.</param>
internal sealed record ClusterTransfers(IGrainFactory Grains, TimeProvider Time, string Keyspace, SecretToken? Token)
{
    /// <summary>Whether a request may need a grain of its own.</summary>
    public static bool Handles(object request) =>
        request is CopyFile or UndeleteFile { Version: not null } or ReadFile { KeepsOpen: true } or IHasBody { Body.Length: > FileBatches.BatchBytes };

    /// <summary>Performs a request for which <see cref="Handles"/> is true.</summary>
    /// <param name="request">The request.</param>
    /// <param name="envelopes">The router, for requests that fit in one message.</param>
    /// <param name="timeout">The time limit of each step.</param>
    public async ValueTask<RouterAnswer<T>> ExecuteAsync<T>(RouterRequest<T> request, IStoreRouter envelopes, TimeSpan timeout)
        where T : class => (RouterAnswer<T>)(request is ReadFile read
            ? await DownloadAsync(read, envelopes, timeout)
            : (object)await UploadAsync((RouterRequest<FileOutcome>)(object)request, timeout));

    private async ValueTask<RouterAnswer<FileContent>> DownloadAsync(ReadFile read, IStoreRouter envelopes, TimeSpan timeout)
    {
        // A short file comes whole with the first answer, and needs no activation.
        var first = await envelopes.ExecuteAsync(read with { KeepsOpen = false }, timeout);
        if (first.Result is not { File: { } file, Pieces: [] } || read.Offset >= file.Size)
        {
            return first;
        }

        var grain = Grains.GetGrain<IDownloadGrain>(Guid.NewGuid());
        var opened = await BoundAsync(grain.OpenAsync(Token, Keyspace, read, timeout), timeout);
        return opened.Result is { File: { } version } content
            ? new() { Result = content with { Rest = new RemotePieces(this, grain, version.Size - (read.Offset ?? 0), timeout) }, Position = opened.Position }
            : opened;
    }

    private async ValueTask<RouterAnswer<FileOutcome>> UploadAsync(RouterRequest<FileOutcome> write, TimeSpan timeout)
    {
        var body = (write as IHasBody)?.Body;
        using var batches = FileBatches.Split(body?.Pieces ?? []).GetEnumerator();
        var first = write is IHasBody whole ? whole.With(whole.Body.Carrying(NextBatch())) : write;
        var grain = Grains.GetGrain<IUploadGrain>(Guid.NewGuid());
        var answer = await BoundAsync(grain.BeginAsync(Token, Keyspace, first, timeout), timeout);
        while (answer.Result is { IsPending: true } progress)
        {
            var batch = progress.WantsBytes ? NextBatch() : [];
            answer = await BoundAsync(body is { MayPack: true } ? grain.ContinuePackedAsync(FileBatches.Pack(batch)) : grain.ContinueAsync(batch), timeout);
        }

        return answer;

        ReadOnlyMemory<byte>[] NextBatch() => batches.MoveNext() ? batches.Current : throw new InvalidOperationException("The body is shorter than declared.");
    }

    private Task<T> BoundAsync<T>(ValueTask<T> call, TimeSpan timeout) => call.AsTask().WaitAsync(timeout + ClusterRouter.AnswerGrace, Time);

    /// <summary>The bytes that a download grain sends, fetched one batch at a time.</summary>
    private sealed class RemotePieces(ClusterTransfers cluster, IDownloadGrain grain, long length, TimeSpan timeout) : IAsyncEnumerator<ReadOnlyMemory<byte>>
    {
        private ReadOnlyMemory<byte>[] _batch = [];
        private int _index;
        private long _missing = length;

        public ReadOnlyMemory<byte> Current => _batch[_index];

        public async ValueTask<bool> MoveNextAsync()
        {
            if (++_index >= _batch.Length && _missing > 0)
            {
                var answer = await cluster.BoundAsync(grain.NextAsync(), timeout);
                (_batch, _index) = (answer.Result?.Pieces ?? throw Verdicts.TransientErrorOf(answer) ?? Verdicts.RefusalOf(answer), 0);
                _missing -= FileBatches.LengthOf(_batch);
            }

            return _index < _batch.Length;
        }

        public ValueTask DisposeAsync() => grain.CloseAsync();
    }
}
