using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Grains.Links;
using OrleansStore.Placement;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Work;

namespace OrleansStore.Grains.Clustering;

/// <summary>Finds the silos that do not answer at their recorded addresses, and records the address of this one.</summary>
/// <remarks>
/// The topology can change only over links, so the links must not depend on it for addresses. An address that a caller or a peer mentions is only a lead. It is
/// used once the missing silo has answered there.
/// </remarks>
internal sealed partial class SiloFinder(
    StoreDatacenter datacenter, RemoteGateways gateways, Introductions introductions, Func<string, IReadOnlyList<PeerEndpoint>, RemoteGateway?> dial,
    ILogger logger) : IAsyncDisposable
{
    private const int MaxLeads = 2 * TopologySilos.MaxSilos;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LeadLifetime = TimeSpan.FromSeconds(15);

    private readonly IDatacenterUplink _uplink = datacenter.Uplink;

    // Only the worker that searches uses these.
    private readonly Dictionary<Lead, (RemoteGateway Client, MonotonicTime Until)> _leads = [];
    private uint _round;

    private volatile bool _isReachedFromOutside;
    private bool _isSeedAdvised;

    public required string Gateway { get; init; }

    /// <summary>Whether the settings say that <see cref="Gateway"/> is also valid in other datacenters.</summary>
    public required bool IsGatewayPublic { get; init; }

    /// <summary>The seeds and remotes, each with its datacenter.</summary>
    public required IReadOnlyList<(string Datacenter, string Address)> Configured { get; init; }

    private MonotonicTime Now => datacenter.Buckets.Now;

    private UInt128 Store => _uplink.Formed.IsCompletedSuccessfully ? _uplink.StoreId.Value : 0;

    // The processes that share a database have one entry for several gateways.
    private bool HasMoved => _uplink is OwnUplink { IsRemoved: false, Topology.HasSilos: true } && Describe().Recorded != Gateway;

    public void Start(WorkGroup work)
    {
        var pacing = new Pacing(TimeSpan.Zero, Interval, 20 * Interval);
        Worker[] workers = [work.Start("silo-search", pacing, SearchAsync), work.Start("silo-address", pacing, RecordAsync)];
        _uplink.TopologyChanged += (_, _) => Array.ForEach(workers, static worker => worker.Wake());
        introductions.Describe = Describe;
        introductions.Received += () =>
        {
            // With silos, the search runs anyway, and two of them would keep waking each other.
            if (!_uplink.Topology.HasSilos)
            {
                workers[0].Wake();
            }
        };
    }

    /// <summary>Closes the clients, after the workers have stopped.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAll(_leads.Values.Select(static lead => lead.Client.DisposeAsync().AsTask()));

    private IEnumerable<StoreSilo> ListPeers() => _uplink.Topology.Silos.Where(silo => silo.Id != _uplink.Local.Id);

    private bool IsLinked(StoreSilo silo) => _uplink.Links.StateOf(silo.Id) == LinkState.Up;

    private bool MayBeOurs(UInt128 store) => store == Store || store == 0 || Store == 0;

    private SiloIntroduction Describe()
    {
        var (topology, local) = (_uplink.Topology, _uplink.Local);
        return new SiloIntroduction(Store, datacenter.Name, local.Name, Gateway)
        {
            Incarnation = _uplink.Members.FirstOrDefault(member => member.Datacenter == local.Id)?.Current ?? 0,
            Epoch = topology.Epoch.Value,
            Recorded = topology.FindSilo(local.Id)?.Address,
            Peers = ListPeers().ToDictionary(static silo => silo.Name, silo => IsLinked(silo) ? gateways.AddressOf(silo.Name) : null),
        };
    }

    private async Task<TimeSpan> RecordAsync(CancellationToken stopping)
    {
        AdviseSeed();

        // The other datacenters have a founding silo in their settings, possibly with an address that it does not know itself.
        var isPublic = IsGatewayPublic || _isReachedFromOutside || _uplink.Local.Id != _uplink.Local.Datacenter || _uplink.Topology.Datacenters.Length == 1;
        if (HasMoved && isPublic && datacenter.Store.NotReadyReason is null)
        {
            await datacenter.Silos.RecordAddressAsync(Gateway, stopping);
        }

        return HasMoved ? Interval : Worker.UntilWoken;
    }

    /// <summary>Settings that name no other silo also describe a new store. Only the operator can tell an emptied founder that it is not one.</summary>
    private void AdviseSeed()
    {
        var sibling = ListPeers().FirstOrDefault(silo => silo.Datacenter == _uplink.Local.Id && silo.State != SiloState.Lost);
        if (!_isSeedAdvised && Configured.Count == 0 && sibling is not null)
        {
            _isSeedAdvised = true;
            LogNoSeed(logger, sibling.Address);
        }
    }

    private async Task<TimeSpan> SearchAsync(CancellationToken stopping)
    {
        var peers = _uplink is { IsRemoved: false, Topology.HasSilos: true } ? ListPeers().ToList() : [];
        var missing = peers.FindAll(silo => !IsLinked(silo));
        var linked = peers.Except(missing).ToList();
        var asked = missing.ToList();
        if (linked.Count > 0 && (missing.Count > 0 || HasMoved))
        {
            asked.Add(linked[(int)(_round++ % linked.Count)]);
        }

        var responses = await AskAsync(asked, stopping);

        missing.RemoveAll(silo => IsLinked(silo) || responses.Exists(each => each.Lead is null && IsFrom(silo, each.Response)));
        responses.ForEach(each => Follow(each.Lead, each.Response, missing));
        FollowCallers(missing);
        foreach (var (home, address) in Configured.Where(each => missing.Count > 0 && !peers.Exists(silo => gateways.AddressOf(silo.Name) == each.Address)))
        {
            Keep(new Lead(home, address, Silo: null));
        }

        foreach (var (lead, (client, _)) in _leads.Where(each => each.Value.Until <= Now).ToList())
        {
            _leads.Remove(lead);
            await client.DisposeAsync();
        }

        return peers.Count + _leads.Count > 0 ? Interval : Worker.UntilWoken;
    }

    /// <summary>Calls all leads, and some silos at their present addresses.</summary>
    private async Task<List<(Lead? Lead, SiloIntroduction Response)>> AskAsync(List<StoreSilo> silos, CancellationToken stopping)
    {
        List<(Lead? Lead, RemoteGateway? Client, string? Expected)> targets = [];
        silos.ForEach(silo => targets.Add((null, gateways.Find(silo.Name, LinkClass.Control), silo.Name)));
        _leads.ToList().ForEach(lead => targets.Add((lead.Key, lead.Value.Client, null)));
        targets.RemoveAll(each => each.Client is null);

        var results = await Task.WhenAll(targets.Select(each => introductions.ExchangeAsync(each.Client!, each.Expected))).WaitAsync(stopping);
        List<(Lead?, SiloIntroduction)> responses = [];
        foreach (var ((lead, _, _), (response, _)) in targets.Zip(results))
        {
            if (response is not null)
            {
                responses.Add((lead, response));
            }
        }

        return responses;
    }

    /// <summary>Whether a response comes from a silo's folder, and not from one that was replaced, or left behind at a former address.</summary>
    private bool IsFrom(StoreSilo silo, SiloIntroduction response) =>
        response.Name == silo.Name && MayBeOurs(response.Store)
        && !_uplink.Members.Any(member => member.Datacenter == silo.Id && member.Previous.Contains(response.Incarnation))
        && (response.Epoch >= _uplink.Topology.Epoch.Value || response.Recorded is null || response.Recorded == silo.Address);

    private void Follow(Lead? lead, SiloIntroduction response, List<StoreSilo> missing)
    {
        if (!MayBeOurs(response.Store))
        {
            YieldIfSecondStore(response);
            return;
        }

        if (missing.Find(silo => silo.Name == lead?.Silo && IsFrom(silo, response)) is { } found && gateways.CanRedirect(found.Name, lead!.Address))
        {
            missing.Remove(found);
            gateways.Redirect(found.Name, lead.Address);
            LogFound(logger, found.Name, lead.Address);
        }

        _isReachedFromOutside |= response.Datacenter != datacenter.Name && response.Peers.GetValueOrDefault(_uplink.Local.Name) == Gateway;
        missing.ForEach(silo => Consider(silo, silo.Name == response.Name ? response.Gateway : response.Peers.GetValueOrDefault(silo.Name)));
    }

    private void FollowCallers(List<StoreSilo> missing)
    {
        for (var count = introductions.Callers.Count; count > 0 && introductions.Callers.TryRead(out var caller); count--)
        {
            if (MayBeOurs(caller.Store))
            {
                missing.FindAll(silo => silo.Name == caller.Name).ForEach(silo => Consider(silo, $"{caller.Gateway}"));
            }
            else if (caller.Expected is not null && !_uplink.Topology.HasSilos)
            {
                Keep(new Lead(datacenter.Name, $"{caller.Gateway}", Silo: null));
            }
        }
    }

    /// <summary>Stops serving a store that was founded at the address of a missing silo. A store without added silos asks only callers that say so.</summary>
    private void YieldIfSecondStore(SiloIntroduction sibling)
    {
        if (!_uplink.Topology.HasSilos && sibling.Peers.ContainsValue(null) && datacenter.Conflict is null)
        {
            datacenter.Conflict = $"Silo {sibling.Name} of {sibling.Datacenter} expects a silo of store {new StoreId(sibling.Store)} at this address, " +
                $"but this folder holds store {_uplink.StoreId}, so it serves no requests. Restart with the right folder, or with an empty one and " +
                $"--seed {sibling.Gateway}. If {sibling.Name} is left over from a former store, stop it and restart this silo.";
            LogConflict(logger, datacenter.Conflict);
        }
    }

    private void Consider(StoreSilo silo, string? address)
    {
        if (address is not null && gateways.CanRedirect(silo.Name, address))
        {
            Keep(new Lead(_uplink.Topology.HomeNameOf(silo.Id), address, silo.Name));
        }
    }

    private void Keep(Lead lead)
    {
        var client = _leads.GetValueOrDefault(lead).Client ?? (_leads.Count < MaxLeads ? dial(lead.Datacenter, [.. RemoteGateways.Parse(lead.Address)]) : null);
        if (client is not null)
        {
            _leads[lead] = (client, Now + LeadLifetime);
        }
    }

    [LoggerMessage(7013, LogLevel.Information, "Silo {Silo} was found at {Address}")]
    private static partial void LogFound(ILogger logger, string silo, string address);

    [LoggerMessage(7014, LogLevel.Error, "{Conflict}")]
    private static partial void LogConflict(ILogger logger, string conflict);

    [LoggerMessage(
        7015, LogLevel.Warning,
        "Add --seed {Address} to the settings of this silo. Without it, a start with an empty folder founds a new store if the other silos are down")]
    private static partial void LogNoSeed(ILogger logger, string? address);

    /// <summary>An address to call. It has no silo if it may lead to any, as a seed behind a load balancer does.</summary>
    private sealed record Lead(string Datacenter, string Address, string? Silo);
}
