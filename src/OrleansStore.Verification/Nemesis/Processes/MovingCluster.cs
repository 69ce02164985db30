using System.Globalization;
using System.Net;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Links;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>
/// Three local datacenter processes that are replaced by three others under load. The store grows to five datacenters, shrinks, and ends with none of the
/// original ones. Used by one run at a time.
/// </summary>
/// <remarks>Clients keep their three addresses. Each address is a proxy that is redirected to the replacement datacenter.</remarks>
public sealed class MovingCluster : IStartedCluster
{
    // The timeout of one step: starting a process, moving all buckets, or agreeing on a change. Each takes seconds on a busy machine.
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly OwnClusterOptions _options;
    private readonly SplitMix64 _random;
    private readonly TimeProvider _time;
    private readonly TopologyAdmin _admin;
    private readonly List<string> _complaints = [];
    private readonly List<Member> _members = [];
    private readonly LinkProxy[] _entrances;
    private int _last;

    private MovingCluster(OwnClusterOptions options, SplitMix64 random, TimeProvider time)
    {
        (_options, _random, _time, _admin) = (options, random, time, new TopologyAdmin(time, options.Security));
        for (var i = 0; i < OwnCluster.Size; i++)
        {
            _members.Add(CreateMember());
        }

        _entrances = [.. _members.Select(member => new LinkProxy(member.Http, new LinkConditions(), random.Fork(), time))];
        Endpoints = [.. _entrances.Select(entrance => new Uri($"{options.Security.Scheme}://{entrance.Address}"))];
    }

    /// <inheritdoc/>
    public string Description =>
        $"{OwnCluster.Size} local processes, replaced by others during the run, {_options.Description}";

    /// <inheritdoc/>
    public IReadOnlyList<Uri> Endpoints { get; }

    /// <inheritdoc/>
    public bool KeepsItsData => false;

    /// <inheritdoc/>
    public IReadOnlyDictionary<FaultKind, string> Omitted { get; } =
        Enum.GetValues<FaultKind>().Where(static kind => kind != FaultKind.Relocate)
            .ToDictionary(static kind => kind, static _ => "this run only replaces the datacenters, and injects no other faults");

    /// <summary>Starts the processes on empty folders. It does not wait for them to be ready.</summary>
    /// <param name="options">The cluster settings. The link conditions are ignored.</param>
    /// <param name="random">For ports.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="IOException">The folder cannot be made, or there are no free ports.</exception>
    /// <exception cref="System.ComponentModel.Win32Exception">The program cannot be started.</exception>
    public static async Task<MovingCluster> StartAsync(OwnClusterOptions options, SplitMix64 random, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentNullException.ThrowIfNull(time);
        var cluster = new MovingCluster(options, random, time);
        try
        {
            Directory.CreateDirectory(options.Folder);
            foreach (var member in cluster._members)
            {
                cluster.Start(member, join: null);
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task InjectAsync(FaultEvent fault, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(fault);
        var before = _members.ToArray();
        try
        {
            // Grow to five datacenters and remove two. Then add another before removing the last original one.
            var (fourth, fifth) = (await AddAsync(cancellationToken).ConfigureAwait(false), await AddAsync(cancellationToken).ConfigureAwait(false));
            await ReplaceAsync(0, before[0], fourth, cancellationToken).ConfigureAwait(false);
            await ReplaceAsync(1, before[1], fifth, cancellationToken).ConfigureAwait(false);
            await ReplaceAsync(2, before[2], await AddAsync(cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException reason)
        {
            _complaints.Add(reason.Message);
        }
    }

    /// <inheritdoc/>
    public Task HealAsync(FaultEvent fault) => Task.CompletedTask;

    /// <inheritdoc/>
    public IReadOnlyList<string> FindComplaints()
    {
        foreach (var member in _members.Where(static member => member is { IsComplainedOf: false, Process.HasEndedByItself: true }))
        {
            member.IsComplainedOf = true;
            _complaints.Add($"{member.Name} exited unexpectedly with exit code {member.Process!.ExitCode}:\n{member.Process.LastOutput}");
        }

        return _complaints;
    }

    /// <inheritdoc/>
    public void Abandon()
    {
        foreach (var member in _members.ToArray())
        {
            member.Process?.Abandon();
        }
    }

    /// <summary>Kills the processes and removes the folder.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members.Where(static member => member.Process is not null))
        {
            await member.Process!.DisposeAsync().ConfigureAwait(false);
        }

        foreach (var entrance in _entrances)
        {
            await entrance.DisposeAsync().ConfigureAwait(false);
        }

        _admin.Dispose();
        if (Directory.Exists(_options.Folder))
        {
            Directory.Delete(_options.Folder, recursive: true);
        }
    }

    /// <summary>Adds a datacenter and waits until it has received its share of the buckets.</summary>
    private async Task<Member> AddAsync(CancellationToken cancellationToken)
    {
        var member = CreateMember();
        var added = await ChangeAsync($"{member.Name}/add?address={member.Peer}", cancellationToken).ConfigureAwait(false);
        _members.Add(member);
        Start(member, added.Join);
        await AwaitMovesAsync($"{member.Name} was added", cancellationToken).ConfigureAwait(false);
        return member;
    }

    /// <summary>Drains a datacenter, redirects its clients to another one, stops it, and removes it from the store while it is down.</summary>
    private async Task ReplaceAsync(int place, Member old, Member next, CancellationToken cancellationToken)
    {
        await ChangeAsync($"{old.Name}/drain", cancellationToken).ConfigureAwait(false);
        await AwaitMovesAsync($"{old.Name} was drained", cancellationToken).ConfigureAwait(false);
        _entrances[place].LeadTo(next.Http);
        _members.Remove(old);
        if (!await old.Process!.EndAsync(_time).ConfigureAwait(false))
        {
            _complaints.Add($"{old.Name} did not exit when it was asked to stop.");
        }

        await old.Process.DisposeAsync().ConfigureAwait(false);
        await ChangeAsync($"{old.Name}/remove", cancellationToken).ConfigureAwait(false);
    }

    // Send the change to the newest member, because it is the last to be removed.
    private Task<TopologyAnswer> ChangeAsync(string change, CancellationToken cancellationToken) => RetryAsync(
        $"{change.Split('?')[0]} was not accepted", token => _admin.ChangeAsync(_members[^1].Http, change, token), static _ => true, cancellationToken);

    private async Task AwaitMovesAsync(string after, CancellationToken cancellationToken) => await RetryAsync(
        $"not all buckets had moved after {after}", token => _admin.ReadAsync(_members[0].Http, token), static answer => answer.Done,
        cancellationToken).ConfigureAwait(false);

    private async Task<TopologyAnswer> RetryAsync(
        string complaint, Func<CancellationToken, Task<TopologyAnswer>> ask, Func<TopologyAnswer, bool> isEnough, CancellationToken cancellationToken)
    {
        var (since, last) = (_time.GetTimestamp(), "");
        while (_time.GetElapsedTime(since) < StepTimeout)
        {
            var answer = await ask(cancellationToken).ConfigureAwait(false);
            if (answer.Detail is null && isEnough(answer))
            {
                return answer;
            }

            last = answer.Detail ?? $"{answer.SettledBuckets} of {answer.Buckets} buckets are at their assigned datacenters";
            await Task.Delay(RetryDelay, _time, cancellationToken).ConfigureAwait(false);
        }

        throw new TimeoutException($"For {StepTimeout.TotalSeconds:0} s {complaint}: {last}");
    }

    private Member CreateMember()
    {
        var ports = FreePorts.Take(3, _random);
        return new Member($"dc{++_last}", new IPEndPoint(IPAddress.Loopback, ports[0]), new IPEndPoint(IPAddress.Loopback, ports[1]), ports[2]);
    }

    private void Start(Member member, string? join)
    {
        string[] arguments =
        [
            "--datacenter", member.Name,
            "--http", $"{member.Http}",
            .. _options.LinkArguments(member.Name, member.SiloPort, [.. _members.Select(static each => (each.Name, each.Peer))]),
            "--data", _options.Folder,
            .. _options.Security.ArgumentsOf(member.Name),
        ];
        member.Process = new SiloProcess(
            _options.Program,
            join is null ? [.. arguments, "--buckets", _options.Buckets.ToString(CultureInfo.InvariantCulture)] : [.. arguments, "--join", join],
            maxHeapBytes: null);
    }

    private sealed class Member(string name, IPEndPoint http, IPEndPoint peer, int siloPort)
    {
        public string Name => name;

        public IPEndPoint Http => http;

        public IPEndPoint Peer => peer;

        public int SiloPort => siloPort;

        public SiloProcess? Process { get; set; }

        public bool IsComplainedOf { get; set; }
    }
}
