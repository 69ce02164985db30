using System.Diagnostics;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Clustering;
using OrleansStore.Placement;

namespace OrleansStore.Grains.Hosting;

/// <summary>Works out from the settings and the data folder which silo this is, and whether it must register before it contacts any peer.</summary>
internal sealed class SiloStart
{
    // A silo that is busy must not be taken for one that is gone.
    private const int MaxAttempts = 5;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly OrleansStoreOptions _options;
    private readonly NewStorePermit _permit;
    private readonly FormationRecord? _record;
    private readonly StoreSilo? _stored;

    public SiloStart(OrleansStoreOptions options, ILocalSiloDetails silo, NewStorePermit permit)
    {
        (_options, _permit) = (options, permit);
        Gateway = options.PublicGateway ?? (silo.GatewayAddress?.Endpoint is { } own ? new PeerEndpoint(own.Address.ToString(), own.Port) : null);
        _record = options.Postgres is null ? FormationRecord.Peek(options.DataDirectory, options.Datacenter) : null;
        _stored = _record?.Topology.FindSilo(_record.Datacenter);
        Seeds = ChooseSeeds();
    }

    /// <summary>The address at which other silos reach this one, or null if it has no gateway.</summary>
    public PeerEndpoint? Gateway { get; }

    /// <summary>The gateways with which the silo may have to register.</summary>
    public IReadOnlyList<PeerEndpoint> Seeds { get; private set; }

    /// <summary>The name of the silo, or null if the seed will choose it.</summary>
    public string? Name => _options.Silo ?? _stored?.Name ?? (Seeds.Count == 0 ? _options.Datacenter : null);

    /// <summary>Whether the silo belongs to a store that has grown by silos, or is about to.</summary>
    public bool ExpectsSiblings => Seeds.Count > 0 || _record?.Topology.HasSilos == true;

    // With other datacenters, an empty silo cannot found a second store on its own.
    private bool IsFirstSeed => _options is { Seeds: [var first, ..], Remotes.Count: > 0, Silo: null } && first == Gateway;

    /// <summary>Returns the request for the <see cref="Seeds"/>, or null if the silo need not register.</summary>
    /// <exception cref="ArgumentException">The settings do not suffice to join.</exception>
    /// <exception cref="StoreException">The folder is a copy of that of a running silo.</exception>
    public async Task<JoinRequest?> CreateRequestAsync(Introductions introductions, ClusterClients clients, CancellationToken cancellationToken)
    {
        if (_record is { Topology.HasSilos: true, IsRemoved: false } && _stored!.Address != Gateway?.ToString())
        {
            var original = Links.RemoteGateways.Parse(_stored.Address).Where(address => address != Gateway).Except(Seeds);
            return NeedsSeedAfterMove(await Task.WhenAll(Seeds.Concat(original).Select(AskAsync))) ? CreateRequest(Name) : null;
        }

        if (Seeds.Count > 0)
        {
            var mustJoin = !IsFirstSeed
                || (_stored is null && (await Task.WhenAll(Seeds.Select(AskAsync))).Any(static seed => seed.IsOlderRelease || seed.Response?.Store > 0));
            return mustJoin ? CreateRequest(Name) : null;
        }

        return _stored is null ? await ListenForSiblingAsync(introductions.Sibling, cancellationToken) : null;

        async Task<(SiloIntroduction? Response, bool IsOlderRelease)> AskAsync(PeerEndpoint endpoint)
        {
            await using var client = clients.TryDial(_options.Datacenter, [endpoint]);
            var began = Stopwatch.GetTimestamp();
            while (client is { IsConnected: false, Endpoints.LastError: null } && Stopwatch.GetElapsedTime(began) < ConnectTimeout)
            {
                await Task.Delay(PollInterval, cancellationToken);
            }

            return client is null ? default : await introductions.ExchangeAsync(client, attempts: MaxAttempts);
        }
    }

    /// <summary>A moved silo just starts, and is found. It registers only with a seed that has a reason to refuse it.</summary>
    /// <param name="answers">The answers from the seeds, followed by those from the former address.</param>
    private bool NeedsSeedAfterMove((SiloIntroduction? Response, bool IsOlderRelease)[] answers)
    {
        var (store, name) = (_record!.StoreId.Value, _stored!.Name);
        if (Array.Find(answers, each => each.Response?.Store == store && each.Response.Name == name).Response is { } original)
        {
            throw new StoreException(
                ErrorCode.IdentityMismatch,
                $"The data folder is a copy of that of silo {name}, which runs at {original.Gateway}. Give a new silo another, empty folder.");
        }

        return answers.Take(Seeds.Count).Any(each =>
            each.Response is { } seed && seed.Store != 0 && (seed.Store != store || seed.Peers.GetValueOrDefault(name) is not null));
    }

    /// <summary>The settings of a founding silo name no sibling. After the loss of its folder, only their calls show that it has any.</summary>
    private async Task<JoinRequest?> ListenForSiblingAsync(Task<Introductions.Caller> calling, CancellationToken cancellationToken)
    {
        if (Name != _options.Datacenter)
        {
            throw new ArgumentException(
                $"The folder of silo {Name} holds no store, so it needs --seed with the gateway of another silo of {_options.Datacenter}. " +
                "The first silo of a datacenter takes no --silo.");
        }

        if (_options is not { Postgres: null, Remotes.Count: 0, Join: null })
        {
            return null;
        }

        await _permit.WaitAsync(_options.Datacenter, calling, cancellationToken);

        // An application that hosts the store on loopback is under development or test, and starts empty all the time.
        var wait = _options.SiblingWait ?? (Gateway is { IsLoopback: false } ? OrleansStoreOptions.DefaultSiblingWait : TimeSpan.Zero);
        if (await Task.WhenAny(calling, Task.Delay(wait, cancellationToken)) != calling)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }

        Seeds = [(await calling).Gateway];
        return CreateRequest(_options.Datacenter);
    }

    private JoinRequest CreateRequest(string? name)
    {
        var gateway = Gateway?.ToString() ?? throw new ArgumentException("A silo that joins a datacenter needs a gateway port.");
        var held = _record?.Phase == FormationPhase.Empty ? null : _record;
        return new JoinRequest(_options.Datacenter, name, gateway, held?.StoreId.Value ?? 0, held?.Incarnation ?? 0);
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
}
