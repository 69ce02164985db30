using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansStore.Files.Channels;
using OrleansStore.Placement;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>Keeps a channel to each neighbor, and feeds their reports into the directory. Safe for concurrent use.</summary>
/// <remarks>It does nothing until files are first used, by this process or by a neighbor. So a store without files pays nothing for it.</remarks>
internal sealed partial class Neighborhood(TransferEnvironment environment, DiskDirectory directory, WorkGroup tasks)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinRedialDelay = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(3);

    // For this long after the first use, a request waits for all disks, although it could do with fewer.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);

    // The longest wait of a request for a disk that it needs, if its link is up or has only just gone down. A link may be back within a second.
    private static readonly TimeSpan DiskTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly ILogger _logger = environment.Logger;
    private readonly TimeProvider _time = environment.Time;
    private readonly List<Action> _deferred = [];
    private readonly Dictionary<Neighbor, BlockChannel?> _dialled = [];
    private readonly List<BlockChannel> _channels = [];
    private volatile bool _isActive;
    private long _activatedAt;

    private bool IsWarmingUp => _time.GetElapsedTime(Volatile.Read(ref _activatedAt)) < WarmUp;

    /// <summary>Begins to connect, unless that has happened.</summary>
    public void Activate()
    {
        if (_isActive)
        {
            return;
        }

        lock (_gate)
        {
            if (!_isActive)
            {
                (_activatedAt, _isActive) = (_time.GetTimestamp(), true);
                _deferred.ForEach(static start => start());

                // These are two workers, because a disk that hangs must not stop the ticks.
                tasks.Repeat("block-channel-ticks", TickInterval, Tick).Wake();
                tasks.Repeat("disk-usage", TickInterval, MeasureAsync).Wake();
            }
        }
    }

    /// <summary>Calls an action that starts a worker, at the first use of files, or now if that has happened. The action must not block.</summary>
    public void WhenActivated(Action start)
    {
        lock (_gate)
        {
            if (_isActive)
            {
                start();
            }
            else
            {
                _deferred.Add(start);
            }
        }
    }

    /// <summary>Lists the channels that are connected, either to the silos that share the database or to those behind links.</summary>
    public List<BlockChannel> ListChannels(bool toSilos)
    {
        lock (_gate)
        {
            return [.. _dialled.Where(each => each.Key.IsSilo == toSilos).Select(static each => each.Value).OfType<BlockChannel>()];
        }
    }

    /// <summary>Waits until the reachable disks are enough for a request, or no further disk is about to report.</summary>
    /// <param name="isEnough">Checks the directory.</param>
    /// <param name="wantsAll">Whether the request also profits from disks that it does not need.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask WaitAsync(Func<bool> isEnough, bool wantsAll, CancellationToken cancellationToken)
    {
        Activate();
        for (var began = _time.GetTimestamp(); _time.GetElapsedTime(began) < DiskTimeout && !tasks.Stopping.IsCancellationRequested;)
        {
            var next = directory.Changed.Next;
            if (isEnough() ? !wantsAll || !IsWarmingUp || HaveAllReported() : !IsWarmingUp && HaveAllReported() && !directory.HasLostDiskWithin(DiskTimeout))
            {
                return;
            }

            FollowNeighbors();
            await directory.Changed.WaitAsync(next, PollInterval, cancellationToken);
        }
    }

    /// <summary>Returns whether each neighbor has reported, and each silo whose link is up has a reachable disk.</summary>
    public bool HaveAllReported() =>
        environment.Network.ListNeighbors().All(directory.HasReported) && environment.Topology.Current.Silos.All(silo =>
            !environment.Network.IsUp(silo.Id) || directory.Routes.Any(route => route.Report.Owner == silo.Id));

    /// <summary>Runs a channel until its connection ends.</summary>
    public async Task RunAsync(BlockChannel channel)
    {
        Activate();
        lock (_gate)
        {
            _channels.Add(channel);
        }

        try
        {
            // A neighbor that connects may have just started.
            FollowNeighbors();
            await channel.RunAsync(tasks.Stopping);
        }
        finally
        {
            lock (_gate)
            {
                _channels.Remove(channel);
            }
        }
    }

    private void Tick()
    {
        BlockChannel[] channels;
        lock (_gate)
        {
            channels = [.. _channels];
        }

        Array.ForEach(channels, static channel => channel.Tick());
        FollowNeighbors();
        directory.RefreshLocal();
    }

    private async Task MeasureAsync(CancellationToken stopping)
    {
        foreach (var disk in directory.LocalDisks)
        {
            await disk.MeasureAsync(stopping);
        }

        directory.RefreshLocal();
    }

    private void FollowNeighbors()
    {
        var neighbors = environment.Network.ListNeighbors();
        BlockChannel?[] departed;
        lock (_gate)
        {
            foreach (var neighbor in neighbors.Where(neighbor => _dialled.TryAdd(neighbor, null)))
            {
                tasks.Run("block-dialer", () => KeepConnectedAsync(neighbor));
            }

            departed = [.. _dialled.Where(each => !neighbors.Contains(each.Key)).Select(static each => each.Value)];
        }

        Array.ForEach(departed, static channel => channel?.Close("it is down"));
    }

    private async Task KeepConnectedAsync(Neighbor neighbor)
    {
        var name = $"Silo {neighbor.Silo ?? environment.Topology.Current.NameOf(neighbor.Peer)}";
        var (delay, lastWorkedAt, isLogged) = (MinRedialDelay, _time.GetTimestamp(), false);
        try
        {
            while (!tasks.Stopping.IsCancellationRequested && environment.Network.ListNeighbors().Contains(neighbor))
            {
                var (hasWorked, reason) = await ConnectAsync(neighbor, name);
                if (hasWorked)
                {
                    (delay, lastWorkedAt, isLogged) = (MinRedialDelay, _time.GetTimestamp(), false);
                }
                else if (!isLogged && _time.GetElapsedTime(lastWorkedAt) > DiskTimeout)
                {
                    isLogged = true;
                    LogUnreachable(environment.Local.Name, name, reason);
                }

                await Task.Delay(delay, _time, tasks.Stopping);
                delay = TimeSpan.FromTicks(Math.Min(delay.Ticks * 3 / 2, TickInterval.Ticks));
            }
        }
        finally
        {
            lock (_gate)
            {
                _dialled.Remove(neighbor);
            }
        }
    }

    /// <summary>Dials a neighbor and follows its reports until the connection ends.</summary>
    private async Task<(bool HasWorked, string Reason)> ConnectAsync(Neighbor neighbor, string name)
    {
        var hasWorked = false;
        BlockChannel? channel = null;
        try
        {
            using var timeout = new CancellationTokenSource(DialTimeout, _time);
            using var both = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, tasks.Stopping);
            channel = new BlockChannel(await environment.Network.ConnectAsync(neighbor, both.Token), name, _time, serve: null);
            tasks.Run("block-channel", () => RunAsync(channel));
            SetChannel(neighbor, channel);
            using var stream = channel.Open(new DiskRequest(DiskRequestKind.Reports).Encode());
            while (await stream.ReceiveAsync(timeout: null, tasks.Stopping) is { } reports)
            {
                directory.Update(neighbor, channel, ReportJson.Decode(reports));
                hasWorked = true;
            }

            return (hasWorked, "it ended its reports");
        }
        catch (Exception reason) when (reason is IOException or StoreException or JsonException)
        {
            return (hasWorked, reason.Message);
        }
        finally
        {
            channel?.Close("its reports have ended");
            SetChannel(neighbor, null);
            directory.Remove(neighbor);
        }
    }

    private void SetChannel(Neighbor neighbor, BlockChannel? channel)
    {
        lock (_gate)
        {
            _dialled[neighbor] = channel;
        }
    }

    [LoggerMessage(9202, LogLevel.Warning,
        "{Datacenter} cannot open a connection for the blocks of files. {Neighbor} is running, but does not accept it: {Reason}")]
    private partial void LogUnreachable(string datacenter, string neighbor, string reason);
}
