using Orleans.Placement;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Access;

namespace OrleansStore.Grains.Files;

/// <summary>Keeps one version of a file open in this silo, while a remote caller fetches its batches.</summary>
[PreferLocalPlacement]
internal sealed class DownloadGrain(IStoreRouter router, CallMemory memory, ClusterClientGate gate, TimeProvider time)
    : TransferGrain(router, gate, time), IDownloadGrain
{
    private IAsyncEnumerator<ReadOnlyMemory<byte>>? _pieces;
    private ReadFile? _request;

    public async ValueTask<RouterAnswer<FileContent>> OpenAsync(SecretToken? token, string keyspace, ReadFile read, TimeSpan timeout)
    {
        if (_pieces is not null)
        {
            return Misused<FileContent>("The download has already begun. Use a new random grain key for each transfer.");
        }

        KeepAlive();
        var answer = await RouterFor(token, keyspace).ExecuteAsync(read with { KeepsOpen = true }, timeout);
        (_pieces, _request) = (answer.Result?.Rest, read);
        if (_pieces is null)
        {
            DeactivateOnIdle();
            return answer;
        }

        return new() { Result = answer.Result! with { Rest = null }, Position = answer.Position };
    }

    public async ValueTask<RouterAnswer<FileContent>> NextAsync()
    {
        if (_pieces is null)
        {
            return Lost<FileContent>(ErrorCode.Unavailable);
        }

        KeepAlive();
        try
        {
            return new() { Result = new FileContent(File: null, []).Carrying(await memory.ReadBatchAsync(_pieces, FileBatches.BatchBytes), _request!) };
        }
        catch (StoreException failure)
        {
            DeactivateOnIdle();
            return FileAnswers.Of<FileContent>(failure);
        }
    }

    public ValueTask CloseAsync()
    {
        DeactivateOnIdle();
        return default;
    }

    protected override async Task ReleaseAsync() => await (_pieces?.DisposeAsync() ?? default);
}
