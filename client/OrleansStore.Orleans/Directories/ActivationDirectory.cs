using Microsoft.Extensions.Logging;
using Orleans.GrainDirectory;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Directories;

/// <summary>A grain directory with one record for each active grain. Every change is conditional, so all silos agree on one registration.</summary>
/// <remarks>An entry also counts as dead if its silo has no membership row, so the membership table can be replaced without clearing the directory.</remarks>
internal partial class ActivationDirectory(ProviderStore store, string clusterId, string name, SiloRoster roster, ILogger<ActivationDirectory> logger)
    : IGrainDirectory
{
    private const int MaxRegisterAttempts = 16;
    private const int MaxConcurrentDeletions = 16;

    private readonly string _prefix = $"orleans/directory/{KeySegment.Of(clusterId)}/{KeySegment.Of(name)}/";

    public virtual async Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress, CancellationToken cancellationToken)
    {
        var key = KeyOf(address.GrainId);
        var put = JsonRecord.Put(key, ActivationRecord.From(address));
        var guard = Guard.NotExists(key);
        for (var attempt = 0; attempt < MaxRegisterAttempts; attempt++)
        {
            if (await store.TryCommitAsync([guard], [put], cancellationToken) is not null)
            {
                return address;
            }

            var item = await store.GetAsync(key, cancellationToken);
            if (item is not null && ActivationRecord.Read(item, address.GrainId) is var registered && !registered.Equals(previousAddress)
                && !await roster.IsGoneAsync(registered.SiloAddress, cancellationToken))
            {
                return registered;
            }

            guard = item is null ? Guard.NotExists(key) : Guard.RevisionIn(key, item.Revision);
        }

        throw ProviderFailure.Create(ErrorCode.Unavailable, $"Directory entry {key} changed during each of {MaxRegisterAttempts} attempts. Try again.");
    }

    // An entry of a silo that is gone stays until the registration that follows replaces it.
    public virtual async Task<GrainAddress?> Lookup(GrainId grainId, CancellationToken cancellationToken) =>
        await store.GetAsync(KeyOf(grainId), cancellationToken) is { } item && ActivationRecord.Read(item, grainId) is var registered
        && !await roster.IsGoneAsync(registered.SiloAddress, cancellationToken)
            ? registered
            : null;

    public virtual async Task Unregister(GrainAddress address, CancellationToken cancellationToken)
    {
        if (await store.GetAsync(KeyOf(address.GrainId), cancellationToken) is { } item && ActivationRecord.Read(item, address.GrainId).Equals(address))
        {
            await DeleteIfUnchangedAsync(item, cancellationToken);
        }
    }

    /// <summary>Removes the entries of dead silos to free their space. Orleans also replaces such an entry when it next looks up the grain.</summary>
    public virtual async Task UnregisterSilos(List<SiloAddress> siloAddresses, CancellationToken cancellationToken)
    {
        var silos = siloAddresses.Select(static string? (silo) => silo.ToParsableString()).ToHashSet();
        var entries = store.ScanAsync(StoreKey.FromText(_prefix), cancellationToken: cancellationToken)
            .Where(item => silos.Contains(JsonRecord.Read<ActivationRecord>(item).Silo));
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentDeletions, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(entries, options, DeleteIfUnchangedAsync);
        }
        catch (OrleansException error)
        {
            // Orleans calls this method from a loop that an exception would end silently, and with it every later cleanup by this silo.
            LogCleanupFailed(logger, error, name);
        }
    }

    public Task<GrainAddress?> Register(GrainAddress address) => Register(address, previousAddress: null, CancellationToken.None);

    public virtual Task<GrainAddress?> Register(GrainAddress address, CancellationToken cancellationToken) =>
        Register(address, previousAddress: null, cancellationToken);

    public Task<GrainAddress?> Register(GrainAddress address, GrainAddress? previousAddress) => Register(address, previousAddress, CancellationToken.None);

    public Task<GrainAddress?> Lookup(GrainId grainId) => Lookup(grainId, CancellationToken.None);

    public Task Unregister(GrainAddress address) => Unregister(address, CancellationToken.None);

    public Task UnregisterSilos(List<SiloAddress> siloAddresses) => UnregisterSilos(siloAddresses, CancellationToken.None);

    [LoggerMessage(1, LogLevel.Warning, "Grain directory {Name} could not remove all entries of dead silos. Each is replaced when its grain is next called.")]
    private static partial void LogCleanupFailed(ILogger logger, Exception error, string name);

    // If the guard fails, the entry is gone or belongs to another activation.
    private async ValueTask DeleteIfUnchangedAsync(StoreItem item, CancellationToken cancellationToken) =>
        await store.TryCommitAsync([Guard.RevisionIn(item.Key, item.Revision)], [Operation.Delete(item.Key)], cancellationToken);

    private StoreKey KeyOf(GrainId grain) => StoreKey.FromText(_prefix + GrainSegments.Of(grain));
}
