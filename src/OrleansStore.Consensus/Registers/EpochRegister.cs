using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Registers;

/// <summary>
/// One datacenter's replica of a register that holds one value per epoch. Each value is chosen by Paxos among the acceptors listed in the previous value. The
/// class performs no IO.
/// </summary>
/// <remarks>
/// <para>The register needs no leader or log, so it works before any Raft group does. The only message is a datacenter's durable state, <see cref="Durable"/>.
/// This message covers all phases of Paxos ("Paxos Made Simple", section 2.2), because a proposer is also an acceptor, and is the first to promise and
/// accept:</para>
/// <code>
///   a proposer promises its ballot      = "prepare"     an acceptor that sees a higher ballot promises it too
///   a proposer accepts at its ballot    = "accept"      an acceptor that sees this accepts too, unless it has promised a higher ballot
///   a majority accepted at one ballot   = "chosen"      a datacenter that sees this, or hears of the next epoch, enters that epoch
/// </code>
/// <para>Messages may be lost, delayed, duplicated or reordered. Send <see cref="Durable"/> to all other datacenters when it changes, and again whenever they
/// may have missed it.</para>
/// <para>If the surviving acceptors are not a majority, all datacenters together form the quorum: see <see cref="SeeAll"/>.</para>
/// </remarks>
public sealed class EpochRegister
{
    // Proposers that time out before a round can finish would outbid each other forever. So each attempt gets twice the timeout of the previous one, up to this
    // factor.
    private const int MaxStretch = 8;

    private readonly TimeSpan _timeout;
    private readonly IRandomSource _random;

    // The latest state received from each other datacenter in the current epoch.
    private readonly Dictionary<ReplicaId, RegisterState> _peerStates = [];

    // All datacenters, if they include no majority of the acceptors; otherwise empty. Valid for the current epoch only.
    private HashSet<ReplicaId> _heirs = [];

    // The current attempt of this process. A restart discards it and never reuses its ballot.
    // Invariant: the proposed value is null if and only if there is no attempt.
    private RegisterValue? _proposed;
    private Ballot _ballot;
    private MonotonicTime _attemptEnds;
    private int _stretch;

    /// <summary>Creates the register from its stored state.</summary>
    /// <param name="id">This datacenter, in its current incarnation.</param>
    /// <param name="stored">The last durable state or, for a new datacenter, the value that it was given.</param>
    /// <param name="patience">The base timeout. The first attempt is retried after one to two times this duration, and later attempts wait up to eight times as
    /// long.</param>
    /// <param name="random">Randomizes timeouts, so that two proposers do not preempt each other forever.</param>
    public EpochRegister(ReplicaId id, RegisterState stored, TimeSpan patience, IRandomSource random)
    {
        ArgumentNullException.ThrowIfNull(stored);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(patience, TimeSpan.Zero);
        (Id, State, Durable, _timeout, _random) = (id, stored, stored, patience, random);
    }

    /// <summary>This datacenter, in its current incarnation.</summary>
    public ReplicaId Id { get; }

    /// <summary>The latest state, which the driver must make durable.</summary>
    public RegisterState State { get; private set; }

    /// <summary>The durable state. Only this state may be sent to other datacenters.</summary>
    public RegisterState Durable { get; private set; }

    /// <summary>Whether this datacenter has a proposal in progress.</summary>
    public bool IsProposing => _proposed is not null;

    /// <summary>Whether this datacenter takes part in the choice of the next value.</summary>
    public bool IsAcceptor => TakesPart(Id);

    /// <summary>Whether a majority of the acceptors is permanently lost, so that all datacenters choose the next value together.</summary>
    public bool IsOrphaned => _heirs.Count > 0;

    /// <summary>Whether a quorum holds the current value. The value then survives the loss of all other datacenters, including those that chose it.</summary>
    public bool IsSettled => IsQuorum(static _ => true);

    /// <summary>
    /// Proposes a value for the next epoch. The attempt ends when that epoch begins, and <see cref="State"/> then shows which value was chosen.
    /// </summary>
    /// <param name="now">The current time.</param>
    /// <param name="next">The value.</param>
    /// <returns>False if this datacenter is not an acceptor or already has a proposal in progress.</returns>
    public bool TryPropose(MonotonicTime now, RegisterValue next)
    {
        ArgumentNullException.ThrowIfNull(next);
        if (!IsAcceptor || IsProposing)
        {
            return false;
        }

        (_proposed, _stretch) = (next, 1);
        BeginAttempt(now);
        return true;
    }

    /// <summary>Abandons the proposal. Its value may still be chosen if other acceptors have accepted it.</summary>
    public void Withdraw() => _proposed = null;

    /// <summary>Processes the state received from another datacenter.</summary>
    /// <param name="from">The sender, in its current incarnation.</param>
    /// <param name="told">The sender's durable state.</param>
    public void Hear(ReplicaId from, RegisterState told)
    {
        ArgumentNullException.ThrowIfNull(told);
        if (told.Epoch > State.Epoch)
        {
            Enter(told.Epoch, told.Value);
        }

        if (told.Epoch < State.Epoch || from == Id || (_peerStates.TryGetValue(from, out var last) && !told.IsAfter(last)))
        {
            return;
        }

        Invariant.Check(told.Value.Equals(State.Value), $"epoch {told.Epoch} has two values: {from} and {Id} hold different ones");
        _peerStates[from] = told;
        if (IsAcceptor && TakesPart(from))
        {
            Follow(told);
        }

        Decide();
    }

    /// <summary>
    /// Sets the datacenters of the current epoch. If they include no majority of the acceptors, the next value must be chosen by all of them unanimously.
    /// </summary>
    /// <remarks>
    /// This set is a valid quorum, because it intersects every majority that still has a surviving member. A value known only to lost acceptors is lost with
    /// them. Call this method again in each epoch.
    /// </remarks>
    /// <param name="all">Every datacenter in its current incarnation, including this one; empty if some are unknown. Messages from earlier incarnations must no
    /// longer be delivered.</param>
    public void SeeAll(IReadOnlyCollection<ReplicaId> all)
    {
        ArgumentNullException.ThrowIfNull(all);
        _heirs = all.Contains(Id) && all.Count(State.Value.IsAcceptor) < State.Value.Majority ? [.. all] : [];
        if (!IsOrphaned)
        {
            return;
        }

        foreach (var (from, reported) in _peerStates.OrderBy(static each => each.Key).ToArray())
        {
            if (_heirs.Contains(from))
            {
                // The sender will not repeat this state, so process it now.
                Follow(reported);
            }
            else
            {
                // Together with a delayed message, this state could form a majority of lost acceptors for a value that the others have never seen.
                _peerStates.Remove(from);
            }
        }

        Decide();
    }

    /// <summary>Reports that a state is durable.</summary>
    /// <param name="written">The value of <see cref="State"/> when the write began.</param>
    public void CompleteWrite(RegisterState written)
    {
        ArgumentNullException.ThrowIfNull(written);
        Durable = written;
        Decide();
    }

    /// <summary>Starts a new attempt if the current one has timed out. Call it periodically.</summary>
    /// <param name="now">The current time.</param>
    public void Tick(MonotonicTime now)
    {
        if (IsProposing && now >= _attemptEnds)
        {
            _stretch = Math.Min(2 * _stretch, MaxStretch);
            BeginAttempt(now);
        }
    }

    private void BeginAttempt(MonotonicTime now)
    {
        // The new ballot exceeds every ballot promised here, and it is sent only once it is durable. Otherwise, a restarted process could use one ballot for
        // two values.
        _ballot = new Ballot(State.Promised.Round + 1, Id);
        _attemptEnds = now + (_timeout * _stretch * (1 + (_random.Next(1024) / 1024.0)));
        State = State with { Promised = _ballot };
    }

    private void Follow(RegisterState reported)
    {
        // Accept the value at the lower ballot first, because the higher promise would forbid accepting it afterwards.
        if (reported.AcceptedAt > State.AcceptedAt && reported.AcceptedAt >= State.Promised)
        {
            State = State with { Promised = reported.AcceptedAt, AcceptedAt = reported.AcceptedAt, Accepted = reported.Accepted };
        }

        if (reported.Promised > State.Promised)
        {
            State = State with { Promised = reported.Promised };
        }
    }

    private void Decide()
    {
        if (FindChosen() is { } chosen)
        {
            Enter(State.Epoch.Next, chosen);
        }
        else if (IsProposing && State.Promised == _ballot && State.AcceptedAt != _ballot && IsQuorum(reported => reported.Promised == _ballot))
        {
            // A value that a majority has accepted may already be chosen. The acceptors that promised this ballot report what they accepted, and this attempt
            // must adopt the value with the highest ballot.
            var highest = KnownStates().Where(reported => reported.Promised == _ballot).MaxBy(reported => reported.AcceptedAt)!;
            State = State with { AcceptedAt = _ballot, Accepted = highest.Accepted ?? _proposed };
        }
    }

    private RegisterValue? FindChosen()
    {
        foreach (var reported in KnownStates())
        {
            if (reported.Accepted is not null && IsQuorum(other => other.AcceptedAt == reported.AcceptedAt))
            {
                return reported.Accepted;
            }
        }

        return null;
    }

    private void Enter(Epoch epoch, RegisterValue value)
    {
        State = new RegisterState(epoch, value);
        _peerStates.Clear();
        _heirs = [];
        _proposed = null;
    }

    private bool TakesPart(ReplicaId id) => IsOrphaned ? _heirs.Contains(id) : State.Value.IsAcceptor(id);

    private bool IsQuorum(Func<RegisterState, bool> condition) => KnownStates().Count(condition) >= (IsOrphaned ? _heirs.Count : State.Value.Majority);

    /// <summary>Returns the known durable states of the current epoch's acceptors, including this datacenter.</summary>
    private IEnumerable<RegisterState> KnownStates()
    {
        if (IsAcceptor && Durable.Epoch == State.Epoch)
        {
            yield return Durable;
        }

        foreach (var (from, reported) in _peerStates)
        {
            if (TakesPart(from))
            {
                yield return reported;
            }
        }
    }
}
