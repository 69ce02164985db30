using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.State;

/// <summary>Keeps each state of a grain in one record, whose value is the output of the serializer or refers to a file with that output.</summary>
internal class GrainStorage(ProviderStore store, string serviceId, string name, IGrainStorageSerializer serializer, IActivatorProvider activators)
    : IGrainStorage
{
    // The ETag says whether the state has a file, so that the next write can delete it without reading the record first.
    private const string FileSuffix = "+file";
    private const int MaxReads = 10;

    private readonly StateFiles _files = new(store);
    private readonly ImportedRows _imported = new(store, new StateLayout(serviceId, name));
    private readonly string _prefix = new StateLayout(serviceId, name).Prefix;

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public virtual async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var (key, earlier) = (KeyOf(stateName, grainId), Revision.None);
        for (var reads = 0; reads < MaxReads; reads++)
        {
            var item = await store.GetAsync(key, cancellationToken);
            if (item is null && reads == 0 && await _imported.ExistAsync(cancellationToken))
            {
                // Read again even if there is no row, because another activation may just have moved it.
                await MoveImportedAsync<T>(key, await _imported.FindAsync(stateName, grainId, cancellationToken), cancellationToken);
                continue;
            }

            if (item is null)
            {
                Reset(grainState);
                return;
            }

            if (await TryReadAsync(item, cancellationToken) is { } value)
            {
                grainState.State = serializer.Deserialize<T>(value) ?? activators.GetActivator<T>().Create();
                (grainState.ETag, grainState.RecordExists) = (ETagOf(item.Revision, item.ContentType == StateLayout.FileContentType), true);
                return;
            }

            earlier = item.Revision != earlier ? item.Revision : throw MissingFile(key);
        }

        throw ProviderFailure.Create(ErrorCode.Throttled, $"Grain state {key} changed during each of {MaxReads} reads. Try again.");
    }

    public virtual async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var (key, etag) = (KeyOf(stateName, grainId), grainState.ETag);
        var written = await TryWriteAsync([GuardOf(key, etag)], serializer.Serialize(grainState.State), HasFile(etag), [], cancellationToken);
        (grainState.ETag, grainState.RecordExists) = (written ?? throw Conflict(key, etag), true);
    }

    public virtual async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var (key, etag) = (KeyOf(stateName, grainId), grainState.ETag);
        _ = await store.TryCommitAsync([GuardOf(key, etag)], WithFile(Operation.Delete(key), HasFile(etag)), cancellationToken) ?? throw Conflict(key, etag);
        Reset(grainState);
    }

    public async Task<bool> HasRecordsAsync() =>
        await store.ScanAsync(StoreKey.FromText(_prefix), new ScanOptions { PageSize = 1, IncludeValues = false }, CancellationToken.None).AnyAsync();

    private static string ETagOf(Revision revision, bool hasFile) => hasFile ? $"{revision}{FileSuffix}" : revision.ToString();

    private static bool HasFile(string? etag) => etag?.EndsWith(FileSuffix, StringComparison.Ordinal) == true;

    /// <summary>Adds the deletion of the record's file to an operation that replaces or deletes the record.</summary>
    private static Operation[] WithFile(Operation operation, bool hasFile) => hasFile ? [operation, StateFiles.Delete(operation.Key)] : [operation];

    private static OrleansException MissingFile(StoreKey key) => ProviderFailure.Create(
        ErrorCode.FileDamaged, $"Grain state {key} is in the file with that path, but the file was deleted or replaced. Restore it, or delete the record.");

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
        StateLayout.InlineContentType => new BinaryData(item.Value),
        StateLayout.FileContentType => await _files.TryReadAsync(item, cancellationToken),
        _ => throw ProviderFailure.Create(
            ErrorCode.UnsupportedFormat,
            $"Record {item.Key} has the content type '{item.ContentType}', but this release reads only grain state of the types "
            + $"'{StateLayout.InlineContentType}' and '{StateLayout.FileContentType}'. Upgrade the package OrleansStore.Orleans, or correct the record."),
    };

    /// <summary>Writes the state of the first guard's key, and applies further operations. Returns the new ETag, or null if a guard failed.</summary>
    private async ValueTask<string?> TryWriteAsync(Guard[] guards, BinaryData value, bool hasFile, Operation[] further, CancellationToken cancellationToken)
    {
        // Only the store knows its limit for values. A state that it has refused once goes straight to the file until it is small again.
        if (value.Length <= (hasFile ? StoreLimits.DefaultMaxValueBytes : StoreLimits.MaxValueBytes))
        {
            try
            {
                var put = ProviderStore.Put(guards[0].Key, value.ToMemory(), StateLayout.InlineContentType);
                var inline = await store.TryCommitAsync(guards, [.. WithFile(put, hasFile), .. further], cancellationToken);
                return inline is null ? null : ETagOf(inline.Value, hasFile: false);
            }
            catch (OrleansException error) when (ProviderFailure.CodeOf(error) == ErrorCode.ValueTooLarge)
            {
                // Nothing was changed, and the file takes the state.
            }
        }

        return await _files.TryWriteAsync(guards, value, further, cancellationToken) is { } revision ? ETagOf(revision, hasFile: true) : null;
    }

    /// <summary>Moves an imported row to the key of its grain in one transaction. If a guard fails, another activation has moved it.</summary>
    private async Task MoveImportedAsync<T>(StoreKey key, StoreItem? row, CancellationToken cancellationToken)
    {
        if (row is null)
        {
            return;
        }

        if (await TryReadAsync(row, cancellationToken) is not { } value)
        {
            if (await store.GetAsync(row.Key, cancellationToken) is not null)
            {
                throw MissingFile(row.Key);
            }

            return;
        }

        // Grain types with the same key and state name share a row. A grain that cannot deserialize it fails here, and leaves it to the other.
        serializer.Deserialize<T>(value);
        var removal = WithFile(Operation.Delete(row.Key), row.ContentType == StateLayout.FileContentType);
        await TryWriteAsync([Guard.NotExists(key), Guard.RevisionIn(row.Key, row.Revision)], value, hasFile: false, removal, cancellationToken);
    }

    private StoreKey KeyOf(string stateName, GrainId grainId) => StoreKey.FromText($"{_prefix}{GrainSegments.Of(grainId)}/{KeySegment.Of(stateName)}");

    private void Reset<T>(IGrainState<T> grainState) =>
        (grainState.State, grainState.ETag, grainState.RecordExists) = (activators.GetActivator<T>().Create(), null, false);
}
