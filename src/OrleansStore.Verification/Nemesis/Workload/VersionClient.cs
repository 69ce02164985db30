using OrleansStore.Client;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>Writes, holds and deletes versions in a directory with object lock. Each acknowledged version must stay until it is deleted by its id.</summary>
/// <param name="endpoints">The files through each datacenter.</param>
/// <param name="random">Chooses the requests and their datacenters.</param>
/// <param name="clock">The time.</param>
/// <param name="report">Receives each violation.</param>
internal sealed class VersionClient(IReadOnlyList<StoreFiles> endpoints, SplitMix64 random, NemesisClock clock, Action<string> report)
{
    private const string Directory = "versions/";
    private const int MaxKept = 50;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly List<KeptVersion> _kept = [];
    private readonly HashSet<(string Path, Revision Id)> _deleted = [];

    /// <summary>The number of acknowledged versions.</summary>
    public int Written { get; private set; }

    private StoreFiles Files => endpoints[random.Next(endpoints.Count)];

    /// <summary>Locks the directory through every datacenter, so that each knows the rule.</summary>
    public async Task PrepareAsync()
    {
        foreach (var files in endpoints)
        {
            await files.Versions.SetSettingsAsync(Directory, new() { State = VersioningState.Locked }).ConfigureAwait(false);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var choice = random.Next(8);
            await TryAsync(
                _kept.Count > (choice == 0 ? 0 : MaxKept) ? DeleteOneAsync
                : choice == 1 ? () => Files.DeleteAsync(ChoosePath(), cancellationToken: CancellationToken.None).AsTask()
                : choice == 2 ? CheckListAsync
                : PutAsync).ConfigureAwait(false);
            await Task.Delay(Pause, clock.Provider, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Checks and reads all versions. It then deletes them, so that the check of the disks finds any block that they leave behind.</summary>
    public async Task EndAsync(TimeSpan timeout)
    {
        for (var deadline = clock.Now + timeout; await TryAsync(ReadAndDeleteAllAsync).ConfigureAwait(false) is { } failure;)
        {
            if (clock.Now >= deadline)
            {
                report($"The versions could not be read and deleted: {failure.Code}, {failure.Message}");
                return;
            }

            await Task.Delay(Pause, clock.Provider).ConfigureAwait(false);
        }
    }

    // Any request may fail under faults. The checks rely only on those that have succeeded.
    private static async Task<StoreException?> TryAsync(Func<Task> request)
    {
        try
        {
            await request().ConfigureAwait(false);
            return null;
        }
        catch (StoreException failure)
        {
            return failure;
        }
    }

    private string ChoosePath() => $"{Directory}{random.Next(3)}";

    private async Task PutAsync()
    {
        var (path, expires) = (ChoosePath(), random.Next(4) == 0);
        byte[] bytes = [.. Enumerable.Range(0, random.Next(2 * KeyspacePolicy.DefaultInlineBytes)).Select(_ => (byte)random.Next(256))];
        var written = await Files.WriteAsync(path, bytes, new() { TimeToLive = expires ? TimeSpan.FromSeconds(1) : null }).ConfigureAwait(false);
        _kept.Add(new(path, written.File.Revision, bytes));
        Written++;
        if (random.Next(3) == 0)
        {
            await Files.Versions.ProtectAsync(path, new() { Revision = written.File.Revision, HasLegalHold = true }).ConfigureAwait(false);
            _kept[^1] = _kept[^1] with { IsHeld = true };
        }
    }

    private async Task DeleteOneAsync()
    {
        var version = _kept[random.Next(_kept.Count)];
        _kept.Remove(version);
        if (version.IsHeld
            && await TryAsync(() => Files.Versions.DeleteAsync(version.Path, new() { Revision = version.Id }).AsTask()).ConfigureAwait(false) is null)
        {
            report($"Version {version.Id} of {version.Path} was deleted in spite of its legal hold.");
        }

        await DeleteAsync(version.Path, new() { Revision = version.Id }, version.IsHeld).ConfigureAwait(false);
        _deleted.Add((version.Path, version.Id));
    }

    private async Task DeleteAsync(string path, FileVersionDeletion version, bool isHeld)
    {
        if (isHeld)
        {
            await Files.Versions.ProtectAsync(path, new() { Revision = version.Revision, HasLegalHold = false }).ConfigureAwait(false);
        }

        await Files.Versions.DeleteAsync(path, version).ConfigureAwait(false);
    }

    private ValueTask<List<(string Path, FileVersionState State)>> ListAsync() =>
        Files.ListAsync(Directory, new() { ListsVersions = true }).Select(static entry => (entry.Path, entry.File!.Versioning!)).ToListAsync();

    private async Task CheckListAsync()
    {
        var listed = (await ListAsync().ConfigureAwait(false)).Where(static each => !each.State.IsDeleteMarker)
            .ToLookup(static each => (each.Path, each.State.Revision), static each => each.State);
        foreach (var version in _kept.Where(each => listed[(each.Path, each.Id)].Count(state => state.HasLegalHold || !each.IsHeld) != 1))
        {
            report($"Version {version.Id} of {version.Path} is missing, is listed twice or has lost its legal hold.");
        }

        foreach (var (path, id) in _deleted.Where(listed.Contains))
        {
            report($"The deleted version {id} of {path} is back.");
        }
    }

    private async Task ReadAndDeleteAllAsync()
    {
        await CheckListAsync().ConfigureAwait(false);
        foreach (var (path, id, bytes) in _kept)
        {
            if (await Files.ReadAllBytesAsync(path, new() { Revision = id }).ConfigureAwait(false) is not { } read || !read.AsSpan().SequenceEqual(bytes))
            {
                report($"Version {id} of {path} does not have its bytes.");
            }
        }

        _kept.Clear();
        foreach (var (path, state) in await ListAsync().ConfigureAwait(false))
        {
            await DeleteAsync(path, new() { Revision = state.Revision, IsDeleteMarker = state.IsDeleteMarker }, state.HasLegalHold).ConfigureAwait(false);
        }
    }

    private sealed record KeptVersion(string Path, Revision Id, byte[] Bytes)
    {
        public bool IsHeld { get; init; }
    }
}
