using OrleansStore.Client;
using OrleansStore.Verification.Files;
using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Processes;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis;

/// <summary>The file clients of a run, and the checks of files and disks at its end.</summary>
internal sealed class FileGroup : IAsyncDisposable
{
    private const int ClientsPerEndpoint = 2;

    // A temporary store gets a keyspace for the files, because the length of the history is also the time that the trash keeps them.
    private const string OwnKeyspace = "verify-files";
    private const int OwnBuckets = 8;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly IFaultTarget _target;
    private readonly NemesisOptions _options;
    private readonly NemesisClock _clock;
    private readonly string _prefix;
    private readonly FileWorkload _workload;
    private readonly List<HttpStore> _connections;
    private readonly List<StoreFiles> _files;
    private readonly List<FileClient> _clients;
    private readonly List<string> _findings = [];
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private VersionClient? _versions;
    private string? _leftOut;

    public FileGroup(IFaultTarget target, NemesisOptions options, NemesisClock clock)
    {
        (_target, _options, _clock, _prefix) = (target, options, clock, $"{options.KeyPrefix}files/");
        _workload = new FileWorkload(_prefix, new FileMix(), () => clock.Now);
        var endpoints = target.Endpoints.Distinct().ToList();
        _connections = [.. endpoints.Select((_, first) => FailoverStore.Create(endpoints, first, options.CallTimeout, clock, options.Security))];
        _files = _connections.ConvertAll(store => store.InKeyspace(target.KeepsItsData ? options.Keyspace : OwnKeyspace).Files);

        // Use a separate random source, so that a seed produces the same clients and faults with or without files.
        var random = new SplitMix64(options.Seed ^ 0xF11E5);
        _clients = [.. Enumerable.Range(0, endpoints.Count * ClientsPerEndpoint)
            .Select(number => new FileClient(_workload, new ClientFiles(_files[number % _files.Count]), random.Fork(), clock.Provider))];
    }

    /// <summary>The event that <see cref="EndAsync"/> waits for, or null. Safe to read at any time.</summary>
    public string? Awaited { get; private set; }

    /// <summary>Starts the clients, unless the store has no files or does not let this user write them.</summary>
    public async Task BeginAsync()
    {
        for (var deadline = _clock.Now + _options.RecoveryBound; ; await Task.Delay(RetryDelay, _clock.Provider).ConfigureAwait(false))
        {
            try
            {
                await PrepareAsync().ConfigureAwait(false);
                await PrepareVersionsAsync().ConfigureAwait(false);
                _running = Task.WhenAll(_clients.Select(client => client.RunAsync(_stop.Token)).Append(_versions?.RunAsync(_stop.Token) ?? Task.CompletedTask));
                return;
            }
            catch (StoreException refusal) when (!refusal.IsTransient || refusal.Code == ErrorCode.NotUpgraded || _target.KeepsItsData)
            {
                _leftOut = refusal.Message;
                return;
            }
            catch (StoreException failure)
            {
                if (_clock.Now >= deadline)
                {
                    _workload.Report($"The first file could not be written: {failure.Code}, {failure.Message}");
                    return;
                }
            }
        }
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    /// <summary>Reads all files through every datacenter, checks the disks of the tool's own cluster, and checks the histories.</summary>
    /// <param name="checksDisks">False skips the long wait for the disks, because the run has already failed.</param>
    /// <param name="cancellationToken">Ends the wait for the disks. The other checks are still made.</param>
    public async Task<FileVerdict> EndAsync(bool checksDisks, CancellationToken cancellationToken)
    {
        await StopAsync().ConfigureAwait(false);
        if (_leftOut is not null)
        {
            return FileVerdict.None with { LeftOut = _leftOut };
        }

        await ReadBackAsync().ConfigureAwait(false);
        if (_versions is not null)
        {
            await _versions.EndAsync(_options.RecoveryBound).ConfigureAwait(false);
            _findings.Add($"{_versions.Written:N0} versions were written and checked under object lock");
        }

        if (checksDisks && _target is OwnCluster cluster)
        {
            await CheckDisksAsync(cluster, cancellationToken).ConfigureAwait(false);
        }

        if (_target.KeepsItsData)
        {
            await RemoveAsync().ConfigureAwait(false);
        }

        Awaited = null;
        return _workload.Check() with { Findings = [.. _findings] };
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _connections.ForEach(store => store.Dispose());
        _stop.Dispose();
    }

    private async Task PrepareAsync()
    {
        var (files, probe) = (_connections[0].InKeyspace(_options.Keyspace).Files, $"{_prefix}probe");
        await files.WriteAsync(probe, new byte[1]).ConfigureAwait(false);
        await files.DeleteAsync(probe).ConfigureAwait(false);
        foreach (var store in _target.KeepsItsData ? [] : _connections)
        {
            // The request goes to every datacenter, so that each knows the keyspace before its clients begin.
            await store.CreateKeyspaceAsync(OwnKeyspace, new() { Buckets = OwnBuckets, Policy = new() { History = KeyspacePolicy.MinHistory } })
                .ConfigureAwait(false);
        }
    }

    // Versioning cannot be turned off again, so a store that keeps its data is spared.
    private async Task PrepareVersionsAsync()
    {
        if (_target.KeepsItsData)
        {
            return;
        }

        try
        {
            var versions = new VersionClient(_files, new SplitMix64(_options.Seed), _clock, _workload.Report);
            await versions.PrepareAsync().ConfigureAwait(false);
            _versions = versions;
        }
        catch (StoreException refusal) when (!refusal.IsTransient || refusal.Code == ErrorCode.NotUpgraded)
        {
            _findings.Add($"Versions were not checked: {refusal.Message}");
        }
    }

    private Task ReadBackAsync()
    {
        Awaited = "every file to be read through every datacenter";
        return Task.WhenAll(_clients.Take(_files.Count).Select(client => client.ReadBackAsync(_options.RecoveryBound)));
    }

    private async Task<bool> AwaitDisksAsync(DiskCheck check, bool isExact, CancellationToken cancellationToken)
    {
        // The blocks of a put whose server died are kept for two deadlines, and then wait in the trash.
        var timeout = (2 * _options.RecoveryBound) + (isExact ? KeyspacePolicy.MinHistory + (3 * OwnCluster.CopyDeadline) : TimeSpan.Zero);
        var goal = isExact ? "the disks to hold exactly the live blocks" : "every block to have all its copies";
        Awaited = $"{goal}, for at most {timeout.TotalSeconds:0} s";
        if (await check.AwaitAsync(isExact, timeout, cancellationToken).ConfigureAwait(false) is { } difference)
        {
            if (!cancellationToken.IsCancellationRequested)
            {
                _workload.Report($"{timeout.TotalSeconds:0} s after the last write, {difference}.");
            }

            return false;
        }

        return true;
    }

    private async Task CheckDisksAsync(OwnCluster cluster, CancellationToken cancellationToken)
    {
        var (check, isExact) = (new DiskCheck(_files[0], cluster.Blocks.ListCopies, cluster.Blocks.Flipped, _clock), cluster.CollectsQuickly);
        if (!await AwaitDisksAsync(check, isExact, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        var flips = cluster.Blocks.Flipped.Count;
        _findings.Add(isExact
            ? $"Each disk held exactly the {check.Blocks:N0} live blocks{(flips > 0 ? $", and none of the {flips:N0} copies that were damaged" : "")}"
            : $"Each disk held all {check.Blocks:N0} live blocks; that it holds no others is checked only in runs of a minute or more");
        _findings.AddRange(cluster.Blocks.Refills.Select(static refill =>
            $"dc{refill.Datacenter + 1} had its {refill.Copies:N0} copies again {refill.Time.TotalSeconds:0.0} s after it was emptied"));
        if (isExact)
        {
            await ReadBackAsync().ConfigureAwait(false);
        }
    }

    private async Task RemoveAsync()
    {
        Awaited = "the test files to be deleted";
        string? failure;
        try
        {
            await _files[0].DeletePrefixAsync(_prefix).ConfigureAwait(false);
            failure = await _files[0].ListAsync(_prefix).AnyAsync().ConfigureAwait(false) ? "The deletion did not complete." : null;
        }
        catch (StoreException refusal)
        {
            failure = refusal.Message;
        }

        if (failure is not null)
        {
            _findings.Add($"Files may be left under {_prefix}. {failure} Delete them with `ostore file rm -r`.");
        }
    }
}
