using OrleansStore.Client;
using OrleansStore.Verification.Nemesis.Checks;
using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis;

/// <summary>One watch of all keys per datacenter. Each fails over to the other datacenters.</summary>
internal sealed class WatchGroup : IAsyncDisposable
{
    // Short timeout: an older cluster may not support watches.
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(2);

    private readonly IReadOnlyList<Uri> _endpoints;
    private readonly bool _mayLackWatches;
    private readonly KeyFamilies _families;
    private readonly NemesisOptions _options;
    private readonly NemesisClock _clock;
    private readonly List<HttpStore> _connections;
    private readonly List<HttpStore> _stores;
    private readonly List<WatchClient> _watches;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<string> _late = [];
    private Dictionary<int, ulong> _ends = [];
    private Task _running = Task.CompletedTask;

    /// <param name="target">The cluster. An external cluster may run a release without watches, or have more buckets than one watch can cover.</param>
    /// <param name="families">The keys.</param>
    /// <param name="options">The options of the run.</param>
    /// <param name="clock">The time of the run.</param>
    public WatchGroup(IFaultTarget target, KeyFamilies families, NemesisOptions options, NemesisClock clock)
    {
        (_endpoints, _mayLackWatches, _families, _options, _clock) = ([.. target.Endpoints.Distinct()], target.KeepsItsData, families, options, clock);
        var timeout = _mayLackWatches && options.CallTimeout > OpenTimeout ? OpenTimeout : options.CallTimeout;
        _connections = [.. _endpoints.Select((_, first) => FailoverStore.Create(_endpoints, first, timeout, clock, options.Security))];
        _stores = _connections.ConvertAll(store => store.InKeyspace(options.Keyspace));
        _watches = [.. _stores.Select(store => new WatchClient(store, families, clock))];
    }

    /// <summary>Starts the watches and returns when each is open or has failed.</summary>
    public async Task BeginAsync()
    {
        _running = Task.WhenAll(_watches.Select(watch => watch.RunAsync(_mayLackWatches ? TimeSpan.Zero : _options.RecoveryBound, _stop.Token)));
        await Task.WhenAll(_watches.Select(watch => watch.Opened)).ConfigureAwait(false);
    }

    /// <summary>Waits until the watches have received the last writes, then stops them.</summary>
    /// <param name="last">The last writes, one of each family at least.</param>
    public async Task EndAsync(IReadOnlyList<OperationLog> last)
    {
        _ends = last.SelectMany(log => Enumerable.Range(0, log.Count).Select(i => log[i]))
            .Where(record => record.Status == WorkStatus.Applied)
            .GroupBy(record => record.Key / KeyFamilies.Size)
            .ToDictionary(family => family.Key, family => family.Max(record => record.Revision));
        var deadline = _clock.Now + _options.RecoveryBound;
        foreach (var (watch, number) in _watches.Select((watch, number) => (watch, number)))
        {
            while (watch.Failure is null && !_ends.All(end => watch.HasReached(end.Key, end.Value)))
            {
                if (_clock.Now >= deadline)
                {
                    _late.Add($"{NameOf(number)} had not received all changes {_options.RecoveryBound.TotalSeconds:0} s after the last one.");
                    break;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(20), _clock.Provider).ConfigureAwait(false);
            }
        }

        await StopAsync().ConfigureAwait(false);
    }

    /// <summary>Compares the changes that the watches received with the recorded operations.</summary>
    /// <param name="logs">The operation logs of all clients.</param>
    public WatchVerdict Check(IReadOnlyList<OperationLog> logs)
    {
        if (_watches.Find(watch => !watch.HasBegun) is { Failure: { } refusal } && (_mayLackWatches || refusal.Code == ErrorCode.BadRequest))
        {
            return WatchVerdict.None with { LeftOut = refusal.Message };
        }

        var violations = new List<string>(_late);
        for (var number = 0; number < _watches.Count; number++)
        {
            var (name, watch) = (NameOf(number), _watches[number]);
            if (watch.Failure is { } failure)
            {
                violations.Add($"{name} ended: {failure.Code}, {failure.Message}");
            }
            else if (_late.Count == 0)
            {
                violations.AddRange(WatchCheck.Check(name, watch.Received, logs, _families).Take(HistoryVerdict.MaxSentences));
                violations.AddRange(
                    WatchCheck.Compare(name, watch.Received, _watches[(number + 1) % _watches.Count].Received, _ends, _families).Take(
                        HistoryVerdict.MaxSentences));
            }
        }

        return new WatchVerdict(_watches.Count, _watches.Sum(watch => (long)watch.Received.Count), [.. violations.Take(HistoryVerdict.MaxSentences)]);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _connections.ForEach(store => store.Dispose());
        _stop.Dispose();
    }

    private async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    private static string NameOf(int number) => $"the watch through dc{number + 1}";
}
