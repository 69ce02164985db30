using System.Net;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Links;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Three local datacenters with several silos each, which are killed, emptied, added and removed under load. Used by one run at a time.</summary>
/// <remarks>
/// The address of a datacenter is a proxy that leads to a running silo, as a load balancer does. The silos learn each other's addresses from the store, so
/// their links pass through no proxy, and cannot be disturbed.
/// </remarks>
internal sealed class GrowingCluster : IStartedCluster
{
    /// <summary>The most silos that a datacenter may start with. It can get one more during the run.</summary>
    public const int MaxSilos = 8;

    private readonly OwnClusterOptions _options;
    private readonly int _silos;
    private readonly SplitMix64 _random;
    private readonly SiloAdmin _admin;
    private readonly LinkProxy[] _entrances;
    private readonly Member[] _entered;
    private readonly int[] _created = new int[OwnCluster.Size];
    private readonly List<Member> _members = [];
    private readonly List<string> _complaints = [];

    // Whether a step was cancelled or took too long. It may have left a silo draining, so that the store never settles.
    private bool _isUnfinished;

    /// <summary>Creates the cluster, but starts no process.</summary>
    /// <param name="options">The cluster settings. The link conditions are ignored.</param>
    /// <param name="silos">The number of silos of each datacenter; at least 2.</param>
    /// <param name="random">For ports and the choice of silos.</param>
    /// <param name="time">The clock.</param>
    public GrowingCluster(OwnClusterOptions options, int silos, SplitMix64 random, TimeProvider time)
    {
        (_options, _silos, _random) = (options, silos, random);
        _entered = [.. Enumerable.Range(0, OwnCluster.Size).Select(CreateMember)];
        _entrances = [.. _entered.Select(member => new LinkProxy(member.Http, new LinkConditions(), random.Fork(), time))];
        Endpoints = [.. _entrances.Select(entrance => UrlOf(entrance.Address))];
        _admin = new SiloAdmin(Endpoints, options.Security, time);
    }

    public string Description => $"{OwnCluster.Size} datacenters of {_silos} local processes, {_options.Description}";

    public IReadOnlyList<Uri> Endpoints { get; }

    public bool KeepsItsData => false;

    public IReadOnlyDictionary<FaultKind, string> Omitted { get; } =
        Enum.GetValues<FaultKind>().Where(static kind => !Supports(kind)).ToDictionary(static kind => kind, static _ => "it needs one silo per datacenter");

    public static bool Supports(FaultKind kind) => kind is FaultKind.Kill or FaultKind.AllKilled || FaultEvent.IsOfOneSilo(kind);

    /// <summary>Founds the store, adds the further silos, and waits until they have their replicas.</summary>
    /// <exception cref="StoreException">That took too long.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var founder in _members)
        {
            var remotes = _members.Where(other => other != founder).Select(static other => $"{other.Name}={other.Gateway}");
            founder.JoinFlags = ["--remotes", string.Join(',', remotes), "--buckets", $"{_options.Buckets}"];
        }

        try
        {
            await SettleAsync(cancellationToken).ConfigureAwait(false);
            for (var i = OwnCluster.Size; i < OwnCluster.Size * _silos; i++)
            {
                UseSeeds(CreateMember(i % OwnCluster.Size));
            }

            await SettleAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException reason)
        {
            throw new StoreException(ErrorCode.Unavailable, string.Join(' ', FindComplaints().Prepend(reason.Message)), isTransient: true, reason);
        }
    }

    public Task InjectAsync(FaultEvent fault, CancellationToken cancellationToken) => ComplainOfTimeoutAsync(fault.Kind switch
    {
        FaultKind.Kill => Task.WhenAll(SilosOf(fault.Victim).Select(KillAsync)),
        FaultKind.AllKilled => Task.WhenAll(_members.Select(KillAsync)),
        _ => StrikeSiloAsync(fault.Kind, fault.Victim, cancellationToken),
    });

    /// <summary>Restarts the silos, and waits for all of them, because the run itself sees only one of each datacenter.</summary>
    public Task HealAsync(FaultEvent fault) => _isUnfinished ? StartEndedAsync() : ComplainOfTimeoutAsync(SettleAsync(CancellationToken.None));

    public IReadOnlyList<string> FindComplaints()
    {
        foreach (var member in _members.Where(static member => member is { IsComplainedOf: false, Process.HasEndedByItself: true }))
        {
            member.IsComplainedOf = true;
            _complaints.Add($"{member.Name} exited unexpectedly with exit code {member.Process!.ExitCode}:\n{member.Process.LastOutput}");
        }

        return _complaints;
    }

    /// <summary>Lists the files of the copies of blocks in all silos of a datacenter.</summary>
    public IReadOnlyCollection<string> ListCopies(int datacenter) =>
        [.. SilosOf(datacenter).SelectMany(member => BlockFolders.ListCopiesIn(Path.Combine(DataOf(member), member.Home)))];

    public void Abandon() => Array.ForEach([.. _members], static (Member member) => member.Process?.Abandon());

    /// <summary>Kills the processes and removes the folder.</summary>
    public async ValueTask DisposeAsync()
    {
        _admin.Dispose();
        foreach (var part in _members.Select(static member => member.Process).OfType<IAsyncDisposable>().Concat(_entrances))
        {
            await part.DisposeAsync().ConfigureAwait(false);
        }

        if (Directory.Exists(_options.Folder))
        {
            Directory.Delete(_options.Folder, recursive: true);
        }
    }

    private static Task KillAsync(Member member) => member.Process!.KillAsync();

    private async Task StrikeSiloAsync(FaultKind kind, int datacenter, CancellationToken cancellationToken)
    {
        // A schedule may only add or only remove. The opposite change then comes first, so that the number of silos stays bounded.
        if (kind == FaultKind.AddSilo && SilosOf(datacenter).Count > _silos)
        {
            await RemoveAsync(SilosOf(datacenter)[0], cancellationToken).ConfigureAwait(false);
        }

        if (kind == FaultKind.AddSilo || SilosOf(datacenter).Count == 1)
        {
            UseSeeds(CreateMember(datacenter));
            await SettleAsync(cancellationToken).ConfigureAwait(false);
        }

        var silos = SilosOf(datacenter);
        if (kind == FaultKind.RemoveSilo)
        {
            await RemoveAsync(silos[0], cancellationToken).ConfigureAwait(false);
        }
        else if (kind != FaultKind.AddSilo)
        {
            var victim = silos[_random.Next(silos.Count)];
            await _admin.AwaitOkToStopAsync(victim.Name, cancellationToken).ConfigureAwait(false);
            await KillAsync(victim).ConfigureAwait(false);
            LeadAwayFrom(victim);
            if (kind == FaultKind.WipeSilo)
            {
                Directory.Delete(DataOf(victim), recursive: true);
                UseSeeds(victim);
            }
        }
    }

    private async Task RemoveAsync(Member member, CancellationToken cancellationToken)
    {
        LeadAwayFrom(member);
        await _admin.RemoveAsync(member.Name, cancellationToken).ConfigureAwait(false);
        await member.Process!.DisposeAsync().ConfigureAwait(false);
        _members.Remove(member);
        Directory.Delete(DataOf(member), recursive: true);
    }

    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        await StartEndedAsync().ConfigureAwait(false);
        await _admin.AwaitSettledAsync([.. _members.Select(member => UrlOf(member.Http))], cancellationToken).ConfigureAwait(false);
    }

    private async Task StartEndedAsync()
    {
        foreach (var member in _members.Where(static member => member.Process is not { HasExited: false }))
        {
            if (member.Process is { } ended)
            {
                await ended.AwaitLastOutputAsync().ConfigureAwait(false);
                FindComplaints();
                await ended.DisposeAsync().ConfigureAwait(false);
            }

            string[] arguments =
            [
                "--datacenter", member.Home, "--data", DataOf(member), "--http", $"{member.Http}", "--gateway-port", $"{member.Gateway.Port}",
                "--silo-port", $"{member.Ports[2]}", .. member.JoinFlags, .. _options.Security.ArgumentsOf(member.Home),
            ];
            member.Process = new SiloProcess(_options.Program, arguments, maxHeapBytes: null);
        }
    }

    private async Task ComplainOfTimeoutAsync(Task step)
    {
        try
        {
            await step.ConfigureAwait(false);
        }
        catch (TimeoutException reason)
        {
            _complaints.Add(reason.Message);
        }
        finally
        {
            _isUnfinished |= !step.IsCompletedSuccessfully;
        }
    }

    private Member CreateMember(int datacenter)
    {
        // The ports of silos that have not started yet look free.
        var taken = _members.SelectMany(static each => each.Ports).ToList();
        int[] ports = [.. FreePorts.Take(Member.PortCount + taken.Count, _random).Except(taken).Take(Member.PortCount)];
        _members.Add(new Member(datacenter, ++_created[datacenter], ports));
        return _members[^1];
    }

    private void UseSeeds(Member member)
    {
        var seeds = SilosOf(member.Datacenter).Where(static other => other.Process is { HasExited: false }).Select(static other => other.Gateway);
        member.JoinFlags = ["--silo", member.Name, "--seed", string.Join(',', seeds)];
    }

    private void LeadAwayFrom(Member member)
    {
        if (_entered[member.Datacenter] == member)
        {
            _entered[member.Datacenter] = SilosOf(member.Datacenter).Last(other => other != member);
            _entrances[member.Datacenter].LeadTo(_entered[member.Datacenter].Http);
        }
    }

    private List<Member> SilosOf(int datacenter) => _members.FindAll(member => member.Datacenter == datacenter);

    private string DataOf(Member member) => Path.Combine(_options.Folder, member.Name);

    private Uri UrlOf(IPEndPoint address) => new($"{_options.Security.Scheme}://{address}");

    private sealed class Member(int datacenter, int number, int[] ports)
    {
        public const int PortCount = 3;

        public int Datacenter => datacenter;

        public string Home => $"dc{datacenter + 1}";

        public string Name => number == 1 ? Home : $"{Home}-{number}";

        /// <summary>The ports for HTTP, the gateway and other silos.</summary>
        public int[] Ports => ports;

        public IPEndPoint Http => new(IPAddress.Loopback, ports[0]);

        public IPEndPoint Gateway => new(IPAddress.Loopback, ports[1]);

        /// <summary>The flags with which it finds the store. A restart repeats them, even if the silos that they name are gone.</summary>
        public string[] JoinFlags { get; set; } = [];

        public SiloProcess? Process { get; set; }

        public bool IsComplainedOf { get; set; }
    }
}
