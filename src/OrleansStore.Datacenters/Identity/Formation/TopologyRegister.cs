using OrleansStore.Consensus.Registers;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Agrees on the topology through a dedicated register that does not depend on any bucket. The protocol is in <see cref="EpochRegister"/>.</summary>
/// <remarks>Used on the links' scheduler, except for <see cref="IsRemoved"/>.</remarks>
internal sealed class TopologyRegister(FormationState state, LocalHistory history, AcceptorSelector acceptors, IRandomSource random)
{
    // Longer than the datacenters need to write a file and exchange messages.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);

    // The register states received since the last step.
    private readonly Dictionary<DatacenterId, (ReplicaId Id, RegisterState State)> _received = [];
    private EpochRegister? _register;
    private TopologyChange? _change;
    private MonotonicTime _now;

    // Set as soon as the removal is known, which is before the record says so.
    private volatile bool _isRemoved;

    /// <summary>The state to send to peers. There is none until a topology change has been attempted.</summary>
    public RegisterState? StateForPeers => state.Record.Register is null || history.IsSilent ? null : _register?.Durable;

    /// <summary>The states that peers have sent and that no step has processed yet.</summary>
    public IEnumerable<RegisterState> ReceivedStates => _received.Values.Select(static received => received.State);

    /// <summary>Whether a change is in progress, so that each tick needs a step.</summary>
    public bool IsChanging => _change is not null || _register is { IsProposing: true };

    /// <summary>Whether this datacenter knows that it was removed from the store. Safe from any thread.</summary>
    public bool IsRemoved => _isRemoved || state.Record.IsRemoved;

    public void SetTime(MonotonicTime now) => _now = now;

    public void MarkRemoved() => _isRemoved = true;

    /// <summary>Keeps a peer's state for the next step, even if this folder has not joined the store yet, because the peer will not send it again.</summary>
    public void Receive(PeerIdentity peer, RegisterState register) =>
        _received[peer.Datacenter] = (ReplicaId.Create(peer.Datacenter.Value, peer.Incarnation), register);

    /// <summary>Accepts a change for the next step, or refuses it if another is in progress.</summary>
    public bool TryBegin(TopologyChange change)
    {
        if (_change is not null)
        {
            change.Refuse(new StoreException(
                ErrorCode.Throttled, "This datacenter is already making another change to the topology. Try again when it has finished.", isTransient: true));
            return false;
        }

        _change = change;
        return true;
    }

    /// <summary>Abandons a requested change. It may still take effect.</summary>
    public void Abandon(TopologyChange change)
    {
        if (_change == change)
        {
            _change = null;
            _register?.Withdraw();
        }
    }

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    public async ValueTask<bool> StepAsync()
    {
        if (IsRemoved)
        {
            return await RecordRemovalAsync();
        }

        if (history.IsSilent)
        {
            if (_change is not null)
            {
                RefuseChange(new StoreException(
                    ErrorCode.Unavailable, $"{state.Own.Name} cannot change the topology while it doubts its data.", isTransient: true));
            }

            return false;
        }

        _register ??= await CreateRegisterAsync();
        if (_register is not { } register)
        {
            return IsRemoved;
        }

        Advance(register);
        var next = register.State;
        if (ReferenceEquals(next, register.Durable))
        {
            return false;
        }

        if (await TrySaveAsync(next))
        {
            register.CompleteWrite(next);
            state.NotifyPeers();
        }

        return true;
    }

    /// <exception cref="StoreException">The topology is too large for the register.</exception>
    private static byte[] Encode(Topology topology)
    {
        var bytes = topology.Encode();
        return bytes.Length <= RegisterValue.MaxContentBytes ? bytes : throw new StoreException(
            ErrorCode.BadRequest,
            $"The topology would have {bytes.Length} bytes, but the limit is {RegisterValue.MaxContentBytes}. Delete keyspaces that are no longer needed.");
    }

    /// <summary>Makes the removal durable, so that it is known after a restart even if no other datacenter can be reached.</summary>
    private async ValueTask<bool> RecordRemovalAsync()
    {
        RefuseChange(new StoreException(ErrorCode.Unavailable, RemovalNotice.For(state.Topology, state.Own.Datacenter), isTransient: true));
        if (state.Record.IsRemoved)
        {
            return false;
        }

        await state.SaveAsync(state.Record with { IsRemoved = true });
        return true;
    }

    /// <summary>
    /// Restores the register, or creates it from the founders' topology. A datacenter that joined later gets the current value from a peer, and is not an
    /// acceptor for it.
    /// </summary>
    private async ValueTask<EpochRegister?> CreateRegisterAsync()
    {
        var initial = state.Record.Register;
        if (initial is null && ReceivedStates.MaxBy(static received => received.Epoch) is { } latest
            && latest.Epoch >= state.Topology.Epoch && latest.Epoch > Epoch.None.Next)
        {
            initial = new RegisterState(latest.Epoch, latest.Value);
            if (!await TrySaveAsync(initial))
            {
                return null;
            }
        }

        if (initial is null && state.IsFirstTopology)
        {
            var founders = state.Own.Founders.Select(static founder => ReplicaId.Create(founder.Datacenter.Value, founder.Incarnation));
            initial = new RegisterState(state.Topology.Epoch, new RegisterValue(founders, state.Topology.Encode()));
        }

        return initial is null ? null : new EpochRegister(ReplicaId.Create(state.Own.Datacenter.Value, state.Own.Incarnation), initial, AttemptTimeout, random);
    }

    /// <summary>Passes the received states and the time to the register, and proposes the next value if there is one.</summary>
    private void Advance(EpochRegister register)
    {
        foreach (var (id, received) in _received.Values)
        {
            register.Hear(id, received);
        }

        _received.Clear();
        register.SeeAll(register.State.Epoch == state.Topology.Epoch ? acceptors.ListAllMembers() : []);
        register.Tick(_now);
        if (register.State.Epoch != state.Topology.Epoch || register.IsProposing)
        {
            // The current proposal must be decided, and the chosen value must be saved, before the next proposal.
            return;
        }

        if (_change is { } change)
        {
            ProposeOrComplete(register, change);
        }
        else if (acceptors.FindReplacement(register) is { } replacement)
        {
            register.TryPropose(_now, new RegisterValue(replacement, state.Topology.Renew().Encode()));
        }
    }

    private void ProposeOrComplete(EpochRegister register, TopologyChange change)
    {
        var topology = state.Topology;
        try
        {
            var next = change.Apply(topology);
            if (!ReferenceEquals(next, topology))
            {
                // No acceptor remains if a silo that is still joining is asked to declare the only member lost.
                if (acceptors.AcceptorsFor(next, register.State.Value) is not { Length: > 0 } successors
                    || !register.TryPropose(_now, new RegisterValue(successors, Encode(next))))
                {
                    RefuseChange(new StoreException(
                        ErrorCode.Unavailable,
                        $"{state.Own.Name} does not vote on topology changes yet. Send the request to another datacenter.",
                        isTransient: true));
                }
            }
            else if (register.IsSettled || state.IsFirstTopology)
            {
                // Complete only once a majority has it. A minority could be lost together, and the others would not know of the change.
                _change = null;
                change.Complete(topology);
            }
        }
        catch (StoreException reason)
        {
            RefuseChange(reason);
        }
    }

    private void RefuseChange(StoreException reason)
    {
        var change = _change;
        _change = null;
        change?.Refuse(reason);
    }

    /// <returns>False if the topology in <paramref name="register"/> no longer has this datacenter. Nothing is saved then.</returns>
    private async ValueTask<bool> TrySaveAsync(RegisterState register)
    {
        var before = state.Topology;
        var topology = register.Epoch == before.Epoch ? before : Topology.Decode(register.Value.Content.Span);
        if (topology.FindSilo(state.Own.Datacenter) is null)
        {
            _isRemoved = true;
            return false;
        }

        await state.SaveAsync(state.Record with { Register = register, Topology = topology });
        if (topology.Epoch != before.Epoch)
        {
            state.PublishTopology();
        }

        return true;
    }
}
