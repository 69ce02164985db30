using Orleans.Storage;

namespace OrleansStore.Orleans.State;

/// <summary>The subscriptions of a stream provider in a silo that also has a durable <c>PubSubStore</c>. Each record stays where it was found.</summary>
/// <remarks>New records go to the <c>PubSubStore</c>, unless the provider already has records of its own.</remarks>
internal sealed class SubscriptionStorage(GrainStorage own, IGrainStorage pubSubStore) : IGrainStorage
{
    // The ETag says where a record is, because it moves with a grain that migrates.
    private const string PubSubPrefix = "pubsub:";

    private static readonly GrainType Rendezvous = GrainType.Create("pubsubrendezvous");

    private Task<bool>? _hasOwnRecords;

    /// <summary>Returns the storage for a provider. A <c>PubSubStore</c> in memory is not used, because a restart would drop the subscriptions.</summary>
    public static IGrainStorage Select(GrainStorage own, IGrainStorage? pubSubStore) =>
        pubSubStore is null || pubSubStore.GetType().Assembly.GetName().Name == "Orleans.Persistence.Memory" ? own : new SubscriptionStorage(own, pubSubStore);

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        // The caller's state changes only after all reads, so that a failure cannot leave it with the wrong storage.
        var (found, prefix) = (new GrainState<T>(grainState.State), "");
        await own.ReadStateAsync(stateName, grainId, found);
        if (!found.RecordExists && grainId.Type == Rendezvous)
        {
            var other = new GrainState<T>(found.State);
            await pubSubStore.ReadStateAsync(stateName, grainId, other);
            if (other.RecordExists || !string.IsNullOrEmpty(other.ETag) || !await HasOwnRecordsAsync())
            {
                (found, prefix) = (other, PubSubPrefix);
            }
        }

        Copy(found, prefix, grainState);
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ChangeAsync(grainState, (storage, state) => storage.WriteStateAsync(stateName, grainId, state));

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ChangeAsync(grainState, (storage, state) => storage.ClearStateAsync(stateName, grainId, state));

    private static void Copy<T>(GrainState<T> source, string prefix, IGrainState<T> target) =>
        (target.State, target.ETag, target.RecordExists) = (source.State, prefix.Length == 0 ? source.ETag : prefix + source.ETag, source.RecordExists);

    private Task<bool> HasOwnRecordsAsync() => _hasOwnRecords is { IsCompletedSuccessfully: true } known ? known : _hasOwnRecords = own.HasRecordsAsync();

    private async Task ChangeAsync<T>(IGrainState<T> grainState, Func<IGrainStorage, IGrainState<T>, Task> change)
    {
        if (grainState.ETag is not { } etag || !etag.StartsWith(PubSubPrefix, StringComparison.Ordinal))
        {
            await change(own, grainState);
            return;
        }

        var other = new GrainState<T>(grainState.State, etag == PubSubPrefix ? null : etag[PubSubPrefix.Length..]) { RecordExists = grainState.RecordExists };
        await change(pubSubStore, other);
        Copy(other, PubSubPrefix, grainState);
    }
}
