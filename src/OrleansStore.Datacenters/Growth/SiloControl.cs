using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Topologies;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files.Keeping.Health;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Silos;
using OrleansStore.Service.Status;
using OrleansStore.Service.Wire;

namespace OrleansStore.Datacenters.Growth;

/// <summary>Carries out the registrations of silos and the decisions of operators, as <see cref="SiloRules"/> allows them.</summary>
internal sealed class SiloControl(BucketSilo local, TopologyAgreement agreement, IStoreStatusSource status, FileHealth files, DatacenterOptions options)
    : ISiloControl
{
    private static readonly TimeSpan AdviceTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConfirmationPause = TimeSpan.FromMilliseconds(100);
    private static readonly StopAdvice Unchecked = StopAdvice.Unknown("Its state has just changed.");

    private readonly DatacenterAddresses _addresses = new(options, local.Placement.Topology);

    /// <summary>Begins to answer the calls of other silos.</summary>
    public void Serve()
    {
        LoadSurvey.Serve(local);
        FolderSurvey.Serve(local);
        local.SiloCalls.Handle(
            SiloTopic.StopAdvice, async _ => JsonSerializer.SerializeToUtf8Bytes(await status.AdviseStopAsync(), SiloJson.Default.StopAdvice));
        local.SiloCalls.Handle(SiloTopic.ProposeTopology, async body =>
        {
            var next = Topology.Decode(body.Span);
            return next.Equals(await agreement.ProposeAsync(next, local.Stopping)) ? [] : throw Unavailable("Another topology is in force.");
        });
    }

    public Task<ImmutableArray<SiloStatus>> ListAsync(CancellationToken cancellationToken) => ListAsync(local.Placement.Topology);

    public async Task<ImmutableArray<SiloStatus>> ChangeAsync(SiloChange change, CancellationToken cancellationToken)
    {
        RequireServing();
        if (change.Kind == SiloChangeKind.Remove && SiloRules.Find(local.Placement.Topology, change.Name) is { State: SiloState.Draining } drained)
        {
            await agreement.AwaitHandoverAsync(drained.Id, cancellationToken);
        }

        var before = local.Placement.Topology;
        var subject = SiloRules.Find(before, change.Name);
        var loss = local.IsReachable(subject.Id) ? Unchecked : await local.AdviseLossAsync(subject.Id);
        var next = RulesOf(before, loss).Apply(change);
        if (change.Kind == SiloChangeKind.Remove)
        {
            await RequireUnneededAsync(before, subject, cancellationToken);
        }
        else if (change.Kind == SiloChangeKind.Lost)
        {
            await RequireGoneAsync(before, subject);
            await files.RequireOtherCopiesAsync(subject.Id, cancellationToken);
        }

        var after = change.IsDryRun ? next : await AgreeAsync(Apply, cancellationToken);
        if (change.Kind == SiloChangeKind.Lost && (!change.IsDryRun || subject.State == SiloState.Lost))
        {
            await ConfirmLossAsync(subject, cancellationToken);
        }

        return await ListAsync(after);

        // The checks of a removal hold only for the epoch in which they were made.
        Topology Apply(Topology present) =>
            change.Kind != SiloChangeKind.Remove ? RulesOf(present, loss).Apply(change)
            : present.FindSilo(change.Name) is null ? present
            : present.Epoch == before.Epoch ? next
            : throw new StoreException(ErrorCode.Unsafe, $"Replicas are still moving. {change.Name} can be removed when they have arrived.");
    }

    public async Task<StopAdvice> AdviseStopAsync(string name, CancellationToken cancellationToken)
    {
        var (body, failure) = await local.SiloCalls.CallAsync(SiloRules.Find(local.Placement.Topology, name).Id, SiloTopic.StopAdvice, [], AdviceTimeout);
        return failure is null ? JsonSerializer.Deserialize(body.Span, SiloJson.Default.StopAdvice)! : StopAdvice.Unknown($"{name} gave no advice. {failure}");
    }

    public async Task<SiloAdmission> RegisterAsync(SiloRegistration registration, CancellationToken cancellationToken)
    {
        if (FindError(registration) is { } error)
        {
            throw new StoreException(ErrorCode.IdentityMismatch, error);
        }

        RequireServing();
        var replaced = local.Placement.Topology.LivingSilos()
            .FirstOrDefault(each => registration.Name is { } name ? each.Name == name : _addresses.Describe(each) == registration.Address);
        var loss = replaced is null || registration.Store != StoreId.None ? Unchecked : await local.AdviseLossAsync(replaced.Id);

        // If the store waits for this very silo to agree on anything, a registration that changes nothing needs no agreement.
        var known = local.Placement.Topology;
        var next = replaced is not null && !agreement.ReachesAcceptors && ReferenceEquals(Register(known), known)
            ? known
            : await AgreeAsync(Register, cancellationToken);
        var silo = next.LivingSilos().First(each => _addresses.Describe(each) == registration.Address);
        return new SiloAdmission(silo.Id, silo.Name, TopologyText.Write(next));

        Topology Register(Topology present) => RulesOf(present, loss).Register(registration, local.Topology.Home, _addresses.Describe);
    }

    /// <summary>Stores the address of this silo in the topology.</summary>
    public Task RecordAddressAsync(string address, CancellationToken cancellationToken) =>
        AgreeAsync(present => present.PutSilos(present.FindSilo(local.Local)! with { Address = address }), cancellationToken);

    private static StoreException Unavailable(string reason) => new(ErrorCode.Unavailable, reason, isTransient: true);

    private void RequireServing()
    {
        if ((status.Removal ?? (local.StoreId == StoreId.None ? "The store is not formed yet." : null)) is { } reason)
        {
            throw Unavailable(reason);
        }
    }

    private string? FindError(SiloRegistration request) =>
        request.Datacenter != options.Datacenter ? $"The seed belongs to datacenter {options.Datacenter}, not to {request.Datacenter}."
        : options.Postgres is not null ? $"Datacenter {options.Datacenter} keeps its data in PostgreSQL. Give the new silo that database instead of a seed."
        : request.Store != StoreId.None && local.StoreId != StoreId.None && request.Store != local.StoreId
            ? $"The data folder belongs to store {request.Store}, but the seed belongs to store {local.StoreId}."
        : request.Address.Length > Datacenter.MaxAddressLength || request.Address.AsSpan().ContainsAnyExceptInRange('!', '~')
            || !PeerEndpoint.TryParse(request.Address, out var address) || address.Port == 0
            ? $"The address of a silo must be HOST:PORT, in at most {Datacenter.MaxAddressLength} ASCII characters."
        : options.Security.FindErrors([address]) is [var insecure, ..] ? insecure
        : null;

    /// <summary>Refuses a silo that is cut off only from this one. It could still take over buckets after their voters were checked.</summary>
    private async Task RequireGoneAsync(Topology topology, StoreSilo silo)
    {
        var loads = await LoadSurvey.AskAsync(local, topology.Silos);
        if (silo.State != SiloState.Lost && loads.Keys.Where(other => !loads[other].Unreachable.Contains(silo.Id)).ToList() is [var linked, ..])
        {
            throw new StoreException(ErrorCode.Unsafe, $"{silo.Name} is running, because {topology.NameOf(linked)} reaches it. Drain it instead.");
        }
    }

    /// <summary>Checks again once a lost silo is locked out. It may have returned during the agreement, and a bucket may depend on it since.</summary>
    private async Task ConfirmLossAsync(StoreSilo silo, CancellationToken cancellationToken)
    {
        for (var end = local.Now + ConfirmationTimeout; await local.AdviseLossAsync(silo.Id) is { IsSafe: false } loss;)
        {
            if (local.Now >= end)
            {
                throw new StoreException(
                    ErrorCode.OutcomeUnknown,
                    $"{silo.Name} is declared lost, but some buckets may still need it. {loss.Obstacles[0].Text} Keep its folder, and repeat this command. "
                    + $"If they do need it, run `ostore silo resume {silo.Name}` and start it.");
            }

            await Task.Delay(ConfirmationPause, local.Time, cancellationToken);
        }
    }

    private async Task RequireUnneededAsync(Topology topology, StoreSilo silo, CancellationToken cancellationToken)
    {
        // A leader that has missed the drain could add the silo to its group again. Absent silos lead nothing once all replicas have arrived.
        var epochs = await local.AskEpochsAsync();
        var behind = topology.Silos.FirstOrDefault(each => each.IsServing && epochs.GetValueOrDefault(each.Id) != topology.Epoch);
        var obstacle = silo.Id == local.Local ? $"{silo.Name} cannot remove itself. Send the request to another silo."
            : behind is not null ? $"Before {silo.Name} can be removed, {behind.Name} must be reachable and know the latest topology."
            : local.Moves is not { IsComplete: true } moves || moves.Epoch != topology.Epoch
                ? $"Replicas are still moving. {silo.Name} can be removed when they have arrived."
            : agreement.DependsOn(silo.Id)
                ? $"{silo.Name} still votes on topology changes, so it must run until another silo has taken over. {TopologyAgreement.ReplacementAdvice}"
            : null;
        if (obstacle is not null)
        {
            throw new StoreException(ErrorCode.Unsafe, obstacle);
        }

        await files.RequireEmptyAsync(silo.Id, cancellationToken);
    }

    private Task<Topology> AgreeAsync(Func<Topology, Topology> apply, CancellationToken cancellationToken) => agreement.InTimeAsync(
        async token =>
        {
            var next = await agreement.ChangeAsync(apply, token);
            await agreement.AwaitReachableAsync(next.Epoch, token);
            return next;
        },
        cancellationToken);

    private Task<ImmutableArray<SiloStatus>> ListAsync(Topology topology) => new SiloListing(local, _addresses).ListAsync(MapOf(topology));

    private SiloRules RulesOf(Topology topology, StopAdvice loss) => new(MapOf(topology), local.IsReachable, local.Topology.Members.Current, loss);

    private PlacementMap MapOf(Topology topology) => local.Placement is var map && map.Topology.Hash == topology.Hash ? map : PlacementMap.Create(topology);
}
