using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.State;

/// <summary>Keeps each state of a grain in one record, whose value is the output of the serializer or refers to a file with that output.</summary>
internal sealed class GrainStorage(ProviderStore store, string serviceId, string name, IGrainStorageSerializer serializer, IActivatorProvider activators)
    : IGrainStorage
{
    /// <summary>Marks a record that holds the state itself.</summary>
    public const string InlineContentType = "application/vnd.orleansstore.grain-state";

    // The ETag says whether the state has a file, so that the next write can delete it without reading the record first.
    private const string FileSuffix = "+file";
    private const int MaxReads = 10;

    private readonly StateFiles _files = new(store);
    private readonly string _prefix = $"orleans/state/{KeySegment.Of(serviceId)}/{KeySegment.Of(name)}/";

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var (key, earlier) = (KeyOf(stateName, grainId), Revision.None);
        for (var reads = 0; reads < MaxReads; reads++)
        {
            if (await store.GetAsync(key, cancellationToken) is not { } item)
            {
                Reset(grainState);
                return;
            }

            if (await TryReadAsync(item, cancellationToken) is { } value)
            {
                grainState.State = serializer.Deserialize<T>(value) ?? activators.GetActivator<T>().Create();
                (grainState.ETag, grainState.RecordExists) = (ETagOf(item.Revision, item.ContentType == StateFiles.ContentType), true);
                return;
            }

            earlier = item.Revision != earlier ? item.Revision : throw ProviderFailure.Create(
                ErrorCode.FileDamaged,
                $"Grain state {key} is in the file with that path, but the file was deleted or replaced. Restore it, or delete the record.");
        }

        throw ProviderFailure.Create(ErrorCode.Throttled, $"Grain state {key} changed during each of {MaxReads} reads. Try again.");
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var (key, etag) = (KeyOf(stateName, grainId), grainState.ETag);
        var value = serializer.Serialize(grainState.State);

        // Only the store knows its limit for values. A state that it has refused once goes straight to the file until it is small again.
        if (value.Length <= (HasFile(etag) ? StoreLimits.DefaultMaxValueBytes : StoreLimits.MaxValueBytes))
        {
            try
            {
                var inline = await CommitAsync(ProviderStore.Put(key, value.ToMemory(), InlineContentType), etag, cancellationToken);
                (grainState.ETag, grainState.RecordExists) = (ETagOf(inline, hasFile: false), true);
                return;
            }
            catch (OrleansException error) when (ProviderFailure.CodeOf(error) == ErrorCode.ValueTooLarge)
            {
                // Nothing was changed, and the file takes the state.
            }
        }

        var revision = await _files.TryWriteAsync(GuardOf(key, etag), value, cancellationToken) ?? throw Conflict(key, etag);
        (grainState.ETag, grainState.RecordExists) = (ETagOf(revision, hasFile: true), true);
    }

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        await CommitAsync(Operation.Delete(KeyOf(stateName, grainId)), grainState.ETag, cancellationToken);
        Reset(grainState);
    }

    private static string ETagOf(Revision revision, bool hasFile) => hasFile ? $"{revision}{FileSuffix}" : revision.ToString();

    private static bool HasFile(string? etag) => etag?.EndsWith(FileSuffix, StringComparison.Ordinal) == true;

    private static Guard GuardOf(StoreKey key, string? etag) => string.IsNullOrEmpty(etag)
        ? Guard.NotExists(key)
        : ETag.ToGuard(key, HasFile(etag) ? etag[..^FileSuffix.Length] : etag) ?? throw Conflict(key, etag);

    private static InconsistentStateException Conflict(StoreKey key, string? etag)
    {
        var conflict = string.IsNullOrEmpty(etag) ? "exists, but the grain has no ETag for it" : $"does not have the ETag {etag}";
        return new InconsistentStateException(
            $"Grain state {key} {conflict}. Nothing was changed. Read the state again.", storedEtag: "unknown", currentEtag: etag ?? "");
    }

    private async Task<BinaryData?> TryReadAsync(StoreItem item, CancellationToken cancellationToken) => item.ContentType switch
    {
        InlineContentType => new BinaryData(item.Value),
        StateFiles.ContentType => await _files.TryReadAsync(item, cancellationToken),
        _ => throw ProviderFailure.Create(
            ErrorCode.UnsupportedFormat,
            $"Record {item.Key} has the content type '{item.ContentType}', but this release reads only grain state of the types '{InlineContentType}' and "
            + $"'{StateFiles.ContentType}'. Upgrade the package OrleansStore.Orleans, or correct the record."),
    };

    /// <summary>Replaces or deletes a record, together with the file that it may refer to.</summary>
    private async ValueTask<Revision> CommitAsync(Operation operation, string? etag, CancellationToken cancellationToken)
    {
        Operation[] operations = HasFile(etag) ? [operation, StateFiles.Delete(operation.Key)] : [operation];
        return await store.TryCommitAsync([GuardOf(operation.Key, etag)], operations, cancellationToken) ?? throw Conflict(operation.Key, etag);
    }

    private StoreKey KeyOf(string stateName, GrainId grainId) => StoreKey.FromText($"{_prefix}{KeySegment.Of(grainId)}/{KeySegment.Of(stateName)}");

    private void Reset<T>(IGrainState<T> grainState) =>
        (grainState.State, grainState.ETag, grainState.RecordExists) = (activators.GetActivator<T>().Create(), null, false);
}
