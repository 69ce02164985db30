using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.State;

/// <summary>Keeps each state of a grain in one record, whose value is the output of the serializer.</summary>
internal sealed class GrainStorage(ProviderStore store, string serviceId, string name, IGrainStorageSerializer serializer, IActivatorProvider activators)
    : IGrainStorage
{
    /// <summary>Marks a record that holds the state itself. Other content types are reserved for records that refer to state stored elsewhere.</summary>
    public const string InlineContentType = "application/vnd.orleansstore.grain-state";

    private readonly string _prefix = $"orleans/state/{KeySegment.Of(serviceId)}/{KeySegment.Of(name)}/";

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        if (await store.GetAsync(KeyOf(stateName, grainId), cancellationToken) is not { } item)
        {
            Reset(grainState);
            return;
        }

        if (item.ContentType != InlineContentType)
        {
            throw ProviderFailure.Create(
                ErrorCode.UnsupportedFormat,
                $"Record {item.Key} has the content type '{item.ContentType}', but this release reads only grain state of the type '{InlineContentType}'. "
                + "Upgrade the package OrleansStore.Orleans, or correct the record.");
        }

        grainState.State = serializer.Deserialize<T>(new BinaryData(item.Value)) ?? activators.GetActivator<T>().Create();
        (grainState.ETag, grainState.RecordExists) = (item.Revision.ToString(), true);
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var key = KeyOf(stateName, grainId);
        var value = serializer.Serialize(grainState.State).ToMemory();
        if (value.Length > StoreLimits.MaxValueBytes)
        {
            throw TooLarge(key, value.Length);
        }

        try
        {
            var revision = await CommitAsync(ProviderStore.Put(key, value, InlineContentType), grainState.ETag, cancellationToken);
            (grainState.ETag, grainState.RecordExists) = (revision.ToString(), true);
        }
        catch (OrleansException error) when (ProviderFailure.CodeOf(error) == ErrorCode.ValueTooLarge)
        {
            throw TooLarge(key, value.Length);
        }
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        await CommitAsync(Operation.Delete(KeyOf(stateName, grainId)), grainState.ETag, cancellationToken);
        Reset(grainState);
    }

    private static OrleansException TooLarge(StoreKey key, int bytes) => ProviderFailure.Create(
        ErrorCode.ValueTooLarge,
        $"Grain state {key} has {bytes} bytes, which is more than one record of the store can hold. The limit is {StoreLimits.DefaultMaxValueBytes} bytes "
        + $"by default, and the store can be configured for up to {StoreLimits.MaxValueBytes}. Nothing was changed. Split the state, or make it smaller.");

    private async ValueTask<Revision> CommitAsync(Operation operation, string? etag, CancellationToken cancellationToken)
    {
        var expectsRecord = !string.IsNullOrEmpty(etag);
        var guard = expectsRecord ? ETag.ToGuard(operation.Key, etag) : Guard.NotExists(operation.Key);
        if (guard is not null && await store.TryCommitAsync([guard], [operation], cancellationToken) is { } revision)
        {
            return revision;
        }

        var conflict = expectsRecord ? $"does not have the ETag {etag}" : "exists, but the grain has no ETag for it";
        throw new InconsistentStateException(
            $"Grain state {operation.Key} {conflict}. Nothing was changed. Read the state again.", storedEtag: "unknown", currentEtag: etag ?? "");
    }

    private StoreKey KeyOf(string stateName, GrainId grainId) => StoreKey.FromText($"{_prefix}{KeySegment.Of(grainId)}/{KeySegment.Of(stateName)}");

    private void Reset<T>(IGrainState<T> grainState) =>
        (grainState.State, grainState.ETag, grainState.RecordExists) = (activators.GetActivator<T>().Create(), null, false);
}
