using Microsoft.Extensions.Logging;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus.Registers;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <content>Agrees on the topology through a dedicated register that does not depend on any bucket. The protocol is in <see cref="EpochRegister"/>.</content>
public sealed partial class StoreFormation : IRosterExchange
{
    // Longer than the datacenters need to write a file and exchange messages.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);

    // A new store raises its feature level to that of its release automatically, at the next periodic check.
    private static readonly TimeSpan FeatureLevelTimeout = TimeSpan.FromSeconds(3);

    // The register states received since the last step. Invariant: this field and those below are accessed only on the links' scheduler.
    private readonly Dictionary<DatacenterId, (ReplicaId Id, RegisterState State)> _unheard = [];
    private EpochRegister? _register;
    private TopologyChange? _change;
    private MonotonicTime _now;
    private MonotonicTime _refuseAt;

    // Set as soon as the removal is known, which is before the record says so.
    private volatile bool _isRemoved;

    /// <summary>Raised, on the links' scheduler, after <see cref="Topology"/> has changed; the change is durable.</summary>
    public event EventHandler? TopologyChanged;

    /// <inheritdoc/>
    // There is nothing to send until a topology change has been attempted.
    public RegisterState? Register => _record.Register is null || IsSilent ? null : _register?.Durable;

    Roster IRosterExchange.Roster => Roster.Of(_own.HoldsStore ? _own.StoreId : StoreId.None, Topology, _own.Datacenter);

    bool IRosterExchange.IsRemoved => IsRemoved;

    /// <summary>Whether this datacenter knows that it was removed from the store. Safe from any thread.</summary>
    internal bool IsRemoved => _isRemoved || _record.IsRemoved;

    private bool IsFirstTopology => _record.Topology.Epoch == Epoch.None.Next;

    /// <inheritdoc/>
    public void OnRegister(PeerIdentity peer, RegisterState register)
    {
        ArgumentNullException.ThrowIfNull(peer);
        if (peer.HoldsStore)
        {
            // Keep the state even if this folder has not joined the store yet, because the peer will not send it again.
            _unheard[peer.Datacenter] = (ReplicaId.Create(peer.Datacenter.Value, peer.Incarnation), register);
            Step();
        }
    }

    void IRosterExchange.OnRemoved()
    {
        _isRemoved = true;
        Step();
    }

    /// <summary>Changes the topology. Called on the links' scheduler.</summary>
    /// <param name="change">The requested change, whose completion the caller observes.</param>
    internal void Change(TopologyChange change)
    {
        if (_change is not null)
        {
            change.Refuse(new StoreException(
                ErrorCode.Throttled, "This datacenter is already making another change to the topology. Try again when it has finished.", isTransient: true));
            return;
        }

        (_change, _refuseAt) = (change, _now + FeatureLevelTimeout);
        Step();
    }

    /// <summary>Abandons a requested change. It may still take effect.</summary>
    internal void GiveUp(TopologyChange change)
    {
        if (_change == change)
        {
            _change = null;
            _register?.Withdraw();
        }
    }

    /// <summary>The datacenters that can be reached, this one included, and the topology that each has on its disk. Called on the links' scheduler.</summary>
    internal IReadOnlyDictionary<DatacenterId, Epoch> ListEpochs() =>
        _peerIdentities.Where(static peer => peer.Value.HoldsStore).Select(static peer => (peer.Key, peer.Value.Epoch))
            .Append((_own.Datacenter, _own.Epoch)).ToDictionary();

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    private async ValueTask<bool> AgreeAsync()
    {
        if (IsRemoved)
        {
            return await RecordRemovalAsync();
        }

        if (IsSilent || _record.MinimumLevels.Store < FeatureLevels.Coordination)
        {
            // A datacenter may be running a release that does not support topology changes. A new store reaches the required level within moments.
            if (_change is { } early && _now >= _refuseAt)
            {
                _change = null;
                early.Refuse(new StoreException(
                    ErrorCode.NotUpgraded,
                    "The data of the store is not at the feature level of this release yet. Finish the upgrade first, with `ostore upgrade finalize`."));
            }

            return false;
        }

        if (_register is null && await CreateRegisterAsync() is { } created)
        {
            _register = created;
        }

        if (_register is not { } register)
        {
            return IsRemoved;
        }

        foreach (var (id, state) in _unheard.Values)
        {
            register.Hear(id, state);
        }

        _unheard.Clear();
        register.SeeAll(register.State.Epoch == _record.Topology.Epoch ? ListAllMembers() : []);
        register.Tick(_now);
        Propose(register);
        if (ReferenceEquals(register.State, register.Durable))
        {
            return false;
        }

        var next = register.State;
        if (await TrySaveAsync(next))
        {
            register.CompleteWrite(next);
            OwnChanged?.Invoke(this, EventArgs.Empty);
        }

        return true;
    }

    /// <summary>Makes the removal durable, so that it is known after a restart even if no other datacenter can be reached.</summary>
    private async ValueTask<bool> RecordRemovalAsync()
    {
        _change?.Refuse(new StoreException(ErrorCode.Unavailable, RemovalNotice.For(_own.Name), isTransient: true));
        _change = null;
        if (_record.IsRemoved)
        {
            return false;
        }

        await SaveAsync(_record with { IsRemoved = true });
        return true;
    }

    /// <summary>
    /// Restores the register, or creates it from the founders' topology. A datacenter that joined later gets the current value from a peer, and is not an
    /// acceptor for it.
    /// </summary>
    private async ValueTask<EpochRegister?> CreateRegisterAsync()
    {
        var state = _record.Register;
        if (state is null && _unheard.Count > 0)
        {
            var latest = _unheard.Values.MaxBy(static each => each.State.Epoch).State;
            if (latest.Epoch >= _record.Topology.Epoch && latest.Epoch > Epoch.None.Next)
            {
                state = new RegisterState(latest.Epoch, latest.Value);
                if (!await TrySaveAsync(state))
                {
                    return null;
                }
            }
        }

        state ??= IsFirstTopology
            ? new RegisterState(
                _record.Topology.Epoch,
                new RegisterValue(_own.Founders.Select(static founder => ReplicaId.Create(founder.Datacenter.Value, founder.Incarnation)),
                    _record.Topology.Encode()))
            : null;
        return state is null ? null : new EpochRegister(ReplicaId.Create(_own.Datacenter.Value, _own.Incarnation), state, AttemptTimeout, _random);
    }

    private void Propose(EpochRegister register)
    {
        var topology = _record.Topology;
        if (register.State.Epoch != topology.Epoch || register.IsProposing)
        {
            // The chosen value must be persisted first.
            return;
        }

        if (_change is { } change)
        {
            try
            {
                var next = change.Apply(topology);
                if (!ReferenceEquals(next, topology))
                {
                    if (!register.TryPropose(_now, new RegisterValue(FindAcceptors(next), EncodeForRegister(next))))
                    {
                        throw new StoreException(
                            ErrorCode.Unavailable, $"{_own.Name} does not vote on topology changes yet. Send the request to another datacenter.",
                            isTransient: true);
                    }
                }
                else if (register.IsSettled || IsFirstTopology)
                {
                    // Complete only once a majority has it. A minority could be lost together, and the others would not know of the change.
                    _change = null;
                    change.Complete(topology);
                }
            }
            catch (StoreException reason)
            {
                _change = null;
                change.Refuse(reason);
            }
        }
        else if (IsFirstAcceptor(register))
        {
            // New and replaced datacenters become acceptors once they hold this topology. Otherwise the last founders could never be replaced. A lost acceptor
            // stays in the set until then, if removing it would reduce the number of failures that can be tolerated.
            var (acceptors, present) = (FindAcceptors(topology), register.State.Value.Acceptors);
            if (CanLose(acceptors.Length) >= CanLose(present.Length) && !acceptors.SequenceEqual(present))
            {
                register.TryPropose(_now, new RegisterValue(acceptors, topology.Renew().Encode()));
            }
        }
    }

    /// <summary>
    /// Returns the acceptors that will choose the topology after <paramref name="next"/>. For each of its datacenters, this is the folder that is currently an
    /// acceptor, or a new folder once that is a member and holds the current topology.
    /// </summary>
    /// <remarks>
    /// A datacenter that never connects, for example because its address was wrong, is never an acceptor. Otherwise it could prevent the majority needed to
    /// remove it. A draining datacenter may be lost, so it is an acceptor only if fewer failures could be tolerated without it.
    /// </remarks>
    private ReplicaId[] FindAcceptors(Topology next)
    {
        var present = _register!.State.Value;
        List<ReplicaId> found = [];
        foreach (var member in _incarnations.Members.Where(member => next.Find(member.Datacenter) is not null))
        {
            if (present.IsAcceptor(member.Replica) || HoldsTopology(member))
            {
                found.Add(member.Replica);
            }
        }

        var staying = found.FindAll(acceptor => next.Find(new DatacenterId(acceptor.Datacenter)) is { IsDraining: false });
        return [.. (CanLose(staying.Count) >= CanLose(found.Count) ? staying : found).Order()];
    }

    /// <summary>
    /// Returns the folders of all datacenters if each is a member and holds the current topology, and an empty array otherwise. A joining folder may not have
    /// the latest topology yet.
    /// </summary>
    private ReplicaId[] ListAllMembers()
    {
        var topology = _record.Topology;
        ReplicaId[] members =
            [.. _incarnations.Members.Where(member => topology.Find(member.Datacenter) is not null && HoldsTopology(member)).Select(
                static member => member.Replica)];
        return members.Length == topology.Datacenters.Length ? members : [];
    }

    private bool HoldsTopology(MemberIncarnation member) => member.Datacenter == _own.Datacenter
        ? _own.Phase == FormationPhase.Member
        : _peerIdentities.TryGetValue(member.Datacenter, out var peer) && peer.Incarnation == member.Current
            && peer.Phase == FormationPhase.Member && peer.Epoch == _record.Topology.Epoch;

    /// <exception cref="StoreException">The topology is too large for the register.</exception>
    private static byte[] EncodeForRegister(Topology topology)
    {
        var bytes = topology.Encode();
        return bytes.Length <= RegisterValue.MaxContentBytes ? bytes : throw new StoreException(
            ErrorCode.BadRequest,
            $"The topology would have {bytes.Length} bytes, but the limit is {RegisterValue.MaxContentBytes}. Delete keyspaces that are no longer needed.");
    }

    private static int CanLose(int acceptors) => (acceptors - 1) / 2;

    // Only one acceptor proposes, so that proposals do not compete. A wrong view of which one is first causes only brief contention.
    private bool IsFirstAcceptor(EpochRegister register) => register.IsOrphaned
        ? ListAllMembers()[0] == register.Id
        : register.State.Value.Acceptors.FirstOrDefault(acceptor =>
            acceptor == register.Id
            || (_peerIdentities.TryGetValue(new DatacenterId(acceptor.Datacenter), out var peer) && peer.Incarnation == acceptor.Incarnation)) == register.Id;

    /// <returns>False if the topology in <paramref name="register"/> no longer has this datacenter. Nothing is saved then.</returns>
    private async ValueTask<bool> TrySaveAsync(RegisterState register)
    {
        var before = _record.Topology;
        var topology = register.Epoch == before.Epoch ? before : Topology.Decode(register.Value.Content.Span);
        if (topology.Find(_own.Datacenter) is null)
        {
            _isRemoved = true;
            return false;
        }

        await SaveAsync(_record with { Register = register, Topology = topology });
        if (topology.Epoch != before.Epoch)
        {
            PublishTopology();
        }

        return true;
    }

    private void PublishTopology()
    {
        var topology = _record.Topology;
        _peers = PeersOf(_record);
        _own = Identify(_record);
        LogTopology(
            _logger, _own.Name, topology.Epoch,
            string.Join(", ", topology.Datacenters.Select(static datacenter =>
                datacenter.IsDraining ? $"{datacenter.Name} (draining)" : datacenter.Name)));
        TopologyChanged?.Invoke(this, EventArgs.Empty);
    }

    private static Dictionary<DatacenterId, string> PeersOf(FormationRecord record) =>
        record.Topology.Datacenters.Where(datacenter => datacenter.Id != record.Datacenter)
            .ToDictionary(datacenter => datacenter.Id, datacenter => datacenter.Name);

    [LoggerMessage(6120, LogLevel.Information, "{Own} holds the topology of epoch {Epoch}: {Datacenters}")]
    private static partial void LogTopology(ILogger logger, string own, Epoch epoch, string datacenters);
}
