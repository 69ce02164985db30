using OrleansStore.Client;
using OrleansStore.Verification.Nemesis.Processes;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>Checks that a watch ends with the reason if its keyspace is deleted, or if the store is restored from a copy.</summary>
/// <remarks>It runs after the workload, because a restore loses acknowledged writes on purpose.</remarks>
/// <param name="cluster">The cluster; all its datacenters are ready.</param>
/// <param name="options">The options of the run.</param>
/// <param name="clock">The time of the run.</param>
internal sealed class WatchEndCheck(OwnCluster cluster, NemesisOptions options, NemesisClock clock)
{
    private const string Name = "verify-watch-end";
    private const int LostWrites = 3;

    private static readonly StoreKey Key = StoreKey.FromText(Name);
    private static readonly WatchRequest Request = WatchRequest.ForKey(Key);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly List<string> _violations = [];

    /// <param name="mayKill">Whether processes may be killed, which a restore requires.</param>
    /// <returns>One sentence for each violation.</returns>
    public async Task<IReadOnlyList<string>> RunAsync(bool mayKill)
    {
        using var store = FailoverStore.Create(cluster.Endpoints, 0, options.CallTimeout, clock, options.Security);
        try
        {
            await CheckDeletionAsync(store).ConfigureAwait(false);
            if (mayKill)
            {
                await CheckRestoreAsync(store).ConfigureAwait(false);
            }
        }
        catch (StoreException failure)
        {
            _violations.Add($"The end of watches could not be checked: {failure.Code}, {failure.Message}");
        }

        return _violations;
    }

    private async Task CheckDeletionAsync(HttpStore store)
    {
        var keyspace = store.InKeyspace(Name);
        await CreateAsync().ConfigureAwait(false);
        var watch = await OpenAsync(keyspace, writes: 1).ConfigureAwait(false);
        await using (watch.ConfigureAwait(false))
        {
            await RetryAsync(async () => await store.DeleteKeyspaceAsync(Name).ConfigureAwait(false)).ConfigureAwait(false);
            await CreateAsync().ConfigureAwait(false);
            await WriteAsync(keyspace, 2).ConfigureAwait(false);

            await ExpectEndAsync(watch, "A watch of a deleted keyspace", ErrorCode.KeyspaceNotFound, ErrorCode.KeyspaceDeleting).ConfigureAwait(false);
            await ExpectRefusalAsync(keyspace, watch.Token, "A watch with a token of a deleted keyspace").ConfigureAwait(false);
        }

        Task CreateAsync() => RetryAsync(async () => await store.CreateKeyspaceAsync(Name, new KeyspaceOptions { Buckets = 1 }).ConfigureAwait(false));
    }

    private async Task CheckRestoreAsync(HttpStore store)
    {
        await WriteAsync(store, 1).ConfigureAwait(false);
        await cluster.CopyDataAsync().ConfigureAwait(false);
        var watch = await OpenAsync(store, LostWrites).ConfigureAwait(false);
        await using (watch.ConfigureAwait(false))
        {
            await cluster.RestoreDataAsync().ConfigureAwait(false);
            await ExpectEndAsync(watch, "A watch of a store that was restored from a copy").ConfigureAwait(false);

            await WriteAsync(store, 2 * LostWrites).ConfigureAwait(false);
            await ExpectRefusalAsync(store, watch.Token, "A watch with a token that the restored store has passed").ConfigureAwait(false);
        }
    }

    /// <summary>Starts a watch, writes, and waits until the watch has delivered the writes.</summary>
    private async Task<ObservedWatch> OpenAsync(IStore store, int writes)
    {
        var watch = new ObservedWatch(store, Request, clock, options.RecoveryBound);
        try
        {
            await RetryAsync(() => watch.ReadUntilAsync(static each => each.Kind == WatchEventKind.Open)).ConfigureAwait(false);
            var last = await WriteAsync(store, writes).ConfigureAwait(false);
            await watch.ReadUntilAsync(each => each.Changes?.Revision >= last).ConfigureAwait(false);
            return watch;
        }
        catch
        {
            await watch.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task ExpectRefusalAsync(IStore store, string? token, string subject)
    {
        var watch = new ObservedWatch(store, Request with { From = token }, clock, options.RecoveryBound);
        await using (watch.ConfigureAwait(false))
        {
            await ExpectEndAsync(watch, subject).ConfigureAwait(false);
        }
    }

    /// <summary>Expects that a watch delivers no further change, and ends as compacted or with one of the codes.</summary>
    private async Task ExpectEndAsync(ObservedWatch watch, string subject, params ErrorCode[] codes)
    {
        try
        {
            await RetryAsync(() => watch.ReadUntilAsync(static each => each.Kind == WatchEventKind.Change)).ConfigureAwait(false);
            _violations.Add($"{subject} continued, but should have ended.");
        }
        catch (StoreException end)
        {
            if (end.Code != ErrorCode.Compacted && !codes.Contains(end.Code))
            {
                _violations.Add($"{subject} ended without the expected reason: {end.Message}");
            }
        }
    }

    /// <returns>The revision of the last write.</returns>
    private async Task<Revision> WriteAsync(IStore store, int count)
    {
        var revision = Revision.None;
        for (var i = 0; i < count; i++)
        {
            await RetryAsync(async () => revision = (await store.PutAsync(Key, new byte[1]).ConfigureAwait(false)).ThrowIfNotApplied().Revision)
                .ConfigureAwait(false);
        }

        return revision;
    }

    private async Task RetryAsync(Func<Task> step)
    {
        for (var deadline = clock.Now + options.RecoveryBound; ; await Task.Delay(RetryDelay, clock.Provider).ConfigureAwait(false))
        {
            try
            {
                await step().ConfigureAwait(false);
                return;
            }
            catch (StoreException failure) when ((failure.IsTransient || failure is OutcomeUnknownException) && clock.Now < deadline)
            {
                // The processes may still be starting.
            }
        }
    }
}
