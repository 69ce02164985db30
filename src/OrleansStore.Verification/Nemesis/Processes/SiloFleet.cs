using System.Collections.Immutable;
using System.Net;
using OrleansStore.Verification.Nemesis.Links;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>The silos of an <see cref="OwnCluster"/>: their settings, their processes, and the proxies in front of them.</summary>
/// <remarks>If silos come and go, each endpoint is a proxy that leads to a running silo, as a load balancer does.</remarks>
internal sealed class SiloFleet : IAsyncDisposable
{
    private readonly OwnClusterOptions _options;
    private readonly SmallDisk? _smallDisk;
    private readonly SplitMix64 _random;
    private readonly TimeProvider _time;
    private readonly CallerLookup _callers;
    private readonly (LinkProxy Proxy, Link Link)[] _entrances;
    private readonly LocalSilo[] _entered;
    private readonly List<LocalSilo> _created = [];

    /// <summary>Creates the founding silos, but starts no process.</summary>
    public SiloFleet(OwnClusterOptions options, SmallDisk? smallDisk, SplitMix64 random, TimeProvider time)
    {
        (_options, _smallDisk, _random, _time) = (options, smallDisk, random, time);
        _callers = new CallerLookup(() => All.Where(static silo => silo.Process is not null).Select(static silo => (silo.Process!.Id, silo.Site)), time);
        Links = new LinkMesh(OwnCluster.Size, options.Links, random.Fork(), time);
        _entered = [.. Enumerable.Range(0, OwnCluster.Size).Select(Create)];
        All.ForEach(founder => UseRemotes(founder, "--buckets", $"{options.Buckets}"));
        _entrances = options.AddsSilos ? Array.ConvertAll(_entered, OpenEntrance) : [];
        Endpoints = [.. _entered.Select(silo => UrlOf(options.AddsSilos ? _entrances[silo.Site].Proxy.Address : silo.Http))];
    }

    /// <summary>The silos, oldest first. Any thread may read this.</summary>
    public ImmutableList<LocalSilo> All { get; private set; } = [];

    public LinkMesh Links { get; }

    public IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>The HTTP addresses of <see cref="All"/>.</summary>
    public IReadOnlyList<Uri> Urls => All.ConvertAll(silo => UrlOf(silo.Http));

    public List<string> Complaints { get; } = [];

    /// <summary>Further flags for every silo.</summary>
    public required string[] Flags { get; init; }

    /// <summary>The heap limit of the next processes, or null for none.</summary>
    public long? MaxHeapBytes { get; set; }

    /// <summary>Returns the silos of the datacenter to which an endpoint leads.</summary>
    public ImmutableList<LocalSilo> At(int site) => All.FindAll(silo => silo.Datacenter == _entered[site].Datacenter);

    public LocalSilo Create(int datacenter)
    {
        // The ports of silos that are not running look free.
        var taken = _created.SelectMany(static each => each.Ports).ToList();
        int[] ports = [.. FreePorts.Take(LocalSilo.PortCount + taken.Count, _random).Except(taken).Take(LocalSilo.PortCount)];
        var root = datacenter == OwnCluster.Size - 1 && _smallDisk is not null ? _smallDisk.Folder : _options.Folder;
        var silo = new LocalSilo(datacenter, _created.Count(each => each.Datacenter == datacenter) + 1, ports, root);
        if (_options.AddsSilos)
        {
            silo.PublicGateway = _options.HasProxies ? Links.Open(_callers.FindAsync, silo.Site, silo.Gateway) : silo.Gateway;
        }

        _created.Add(silo);
        All = All.Add(silo);
        return silo;
    }

    /// <summary>Lets a founding silo find the store through the other datacenters.</summary>
    public void UseRemotes(LocalSilo silo, params string[] flags)
    {
        var peers = All.Where(other => other.IsFounder && (other != silo || !_options.IsOrleans))
            .Select(other => $"{other.Name}={(other == silo ? silo.Gateway : other.PublicGateway ?? Links.Open(silo.Site, other.Site, other.Gateway))}");
        silo.JoinFlags = [_options.IsOrleans ? "--remotes" : "--peers", string.Join(',', peers), .. flags];
    }

    /// <summary>Lets a silo find the store through its running siblings.</summary>
    public void UseSeeds(LocalSilo silo)
    {
        var seeds = All.Where(other => other.Datacenter == silo.Datacenter && other.Process is { HasExited: false });
        silo.JoinFlags = ["--silo", silo.Name, "--seed", string.Join(',', seeds.Select(static other => other.PublicGateway))];
    }

    /// <summary>If an endpoint leads to a silo, resets its connections and leads it to the newest other silo of the site.</summary>
    public void LeadAwayFrom(LocalSilo silo)
    {
        if (_entered[silo.Site] == silo)
        {
            var (proxy, link) = _entrances[silo.Site];
            _entered[silo.Site] = All.Last(other => other.Site == silo.Site && other != silo);
            proxy.Target = _entered[silo.Site].Http;
            link.Cut();
            link.Restore();
        }
    }

    /// <summary>Starts every silo that can find the store and is not running. It does not wait for them to be ready.</summary>
    public async Task StartAllAsync()
    {
        foreach (var silo in All.Where(static silo => silo is { JoinFlags.Length: > 0, Process: not { HasExited: false } }))
        {
            await ReleaseProcessAsync(silo).ConfigureAwait(false);
            string[] engine = _options.IsOrleans
                ? ["--gateway-port", $"{silo.Gateway.Port}", "--silo-port", $"{silo.Ports[2]}"]
                : ["--peer", $"{silo.Gateway}"];
            string[] announced = _options.IsOrleans && silo.PublicGateway is { } address ? ["--public-gateway", $"{address}"] : [];
            string[] arguments =
            [
                "--datacenter", silo.DatacenterName, "--http", $"{silo.Http}", "--data", silo.Data, .. engine, .. announced, .. silo.JoinFlags, .. Flags,
                .. _options.Security.ArgumentsOf(silo.DatacenterName),
            ];
            (silo.Process, silo.IsExitReported) = (new SiloProcess(_options.Program, arguments, MaxHeapBytes), false);
        }
    }

    /// <summary>Shuts a process down gracefully.</summary>
    public async Task EndAsync(LocalSilo silo)
    {
        if (!await silo.Process!.EndAsync(_time).ConfigureAwait(false))
        {
            Complaints.Add($"{silo.Name} did not exit when it was asked to stop.");
            await silo.Process.KillAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Kills a silo for good, and deletes its data.</summary>
    public async Task DeleteAsync(LocalSilo silo)
    {
        await ReleaseProcessAsync(silo).ConfigureAwait(false);
        All = All.Remove(silo);
        Directory.Delete(silo.Folder, recursive: true);
    }

    /// <summary>Adds a complaint if the process of a silo has exited by itself.</summary>
    public void ReportExit(LocalSilo silo)
    {
        if (silo is { IsExitReported: false, Process: { HasEndedByItself: true } process })
        {
            silo.IsExitReported = true;
            Complaints.Add($"{silo.Name} exited unexpectedly with exit code {process.ExitCode}:\n{process.LastOutput}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        var processes = All.Select(static silo => silo.Process).OfType<IAsyncDisposable>();
        foreach (var part in processes.Concat(_entrances.Select(static entrance => entrance.Proxy)).Append(Links))
        {
            await part.DisposeAsync().ConfigureAwait(false);
        }

        Array.ForEach(_entrances, static entrance => entrance.Link.Dispose());
    }

    private async Task ReleaseProcessAsync(LocalSilo silo)
    {
        if (silo.Process is { } process)
        {
            // This also waits for the last output of a process that has already exited.
            await process.KillAsync().ConfigureAwait(false);
            ReportExit(silo);
            await process.DisposeAsync().ConfigureAwait(false);
        }
    }

    private (LinkProxy, Link) OpenEntrance(LocalSilo silo)
    {
        var link = new Link(new LinkConditions());
        return (new LinkProxy(silo.Http, _ => Task.FromResult<Link?>(link), _random.Fork(), _time), link);
    }

    private Uri UrlOf(IPEndPoint address) => new($"{_options.Security.Scheme}://{address}");
}
