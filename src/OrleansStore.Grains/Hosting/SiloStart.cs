using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Clustering;
using OrleansStore.Placement;

namespace OrleansStore.Grains.Hosting;

/// <summary>Works out from the settings and the data folder which silo this is, and whether it must register before it contacts any peer.</summary>
internal sealed class SiloStart
{
    private readonly OrleansStoreOptions _options;
    private readonly FormationRecord? _record;
    private readonly StoreSilo? _stored;

    public SiloStart(OrleansStoreOptions options, ILocalSiloDetails silo)
    {
        _options = options;
        Gateway = options.PublicGateway ?? (silo.GatewayAddress?.Endpoint is { } own ? new PeerEndpoint(own.Address.ToString(), own.Port) : null);
        _record = options.Postgres is null ? Peek(Path.Join(options.DataDirectory, options.Datacenter, FormationRecord.FileName)) : null;
        _stored = _record?.Topology.FindSilo(_record.Datacenter);
        Seeds = ChooseSeeds();
    }

    /// <summary>The address at which other silos reach this one, or null if it has no gateway.</summary>
    public PeerEndpoint? Gateway { get; }

    /// <summary>The gateways with which to register; empty if the silo need not.</summary>
    public IReadOnlyList<PeerEndpoint> Seeds { get; }

    /// <summary>The name of the silo, or null if the seed will choose it.</summary>
    public string? Name => _options.Silo ?? _stored?.Name ?? (Seeds.Count == 0 ? _options.Datacenter : null);

    /// <summary>Whether the silo belongs to a store that has grown by silos, or is about to.</summary>
    public bool ExpectsSiblings => Seeds.Count > 0 || _record?.Topology.HasSilos == true;

    /// <summary>Returns the request for the seed, or null if the silo need not register.</summary>
    /// <exception cref="ArgumentException">The settings do not suffice to join.</exception>
    public JoinRequest? CreateRequest()
    {
        if (Seeds.Count == 0)
        {
            return _stored is not null || Name == _options.Datacenter ? null : throw new ArgumentException(
                $"The folder of silo {Name} holds no store, so it needs --seed with the gateway of another silo of {_options.Datacenter}. " +
                "The first silo of a datacenter takes no --silo.");
        }

        var gateway = Gateway?.ToString() ?? throw new ArgumentException("A silo that joins a datacenter needs a gateway port.");
        var held = _record?.Phase == FormationPhase.Empty ? null : _record;
        return new JoinRequest(_options.Datacenter, Name, gateway, held?.StoreId.Value ?? 0, held?.Incarnation ?? 0);
    }

    private PeerEndpoint[] ChooseSeeds()
    {
        var configured = _options.Seeds.Where(seed => seed != Gateway).Distinct().ToArray();
        if (_stored is null)
        {
            return configured;
        }

        // A founding silo may be known by any address in the settings of its peers, so only a seed says that it has moved.
        var isFounder = _stored.Id == _stored.Datacenter;
        if (_record!.IsRemoved || _stored.Address == Gateway?.ToString() || (isFounder && configured.Length == 0))
        {
            return [];
        }

        // The folder has moved or is a copy. Its siblings can tell which, and so can the original.
        var known = _record.Topology.SilosIn(_stored.Datacenter).SelectMany(static silo => Links.RemoteGateways.Parse(silo.Address));
        return configured.Length > 0 ? configured : [.. known.Where(seed => seed != Gateway).Take(OrleansStoreOptions.MaxSeeds)];
    }

    // The folder is not locked yet, but the file is only ever replaced as a whole.
    private static FormationRecord? Peek(string path) =>
        new FileInfo(path) is { Exists: true, Length: <= FormationRecord.MaxBytes } file
        && FormationRecord.Decode(file.FullName, File.ReadAllBytes(path)) is { IsTopologyOfStore: true } record ? record : null;
}
