using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Registers;

/// <summary>One datacenter's part in a register whose value is replaced epoch by epoch, each time by Paxos among the acceptors that the value before names. It performs no IO.</summary>
/// <remarks>
/// <para>It needs neither leader nor log, so it works before any Raft group does. There is one kind of message: what a datacenter holds, <see cref="Durable"/>. All of Paxos is in that
/// ("Paxos Made Simple", section 2.2), because a proposer is an acceptor that promises and accepts first:</para>
/// <code>
///   a proposer promises its ballot      = "prepare"     whoever hears of a higher ballot promises it, too
///   a proposer accepts at its ballot    = "accept"      whoever hears of it accepts it, too, unless it has promised more
///   a majority accepted at one ballot   = "chosen"      whoever sees that goes over to the next epoch, and so does whoever hears of that epoch
/// </code>
/// <para>Messages may be lost, late, doubled and out of order. Tell <see cref="Durable"/> to all others when it changes, and again when they may have missed it.</para>
/// <para>Where the acceptors that are left are no majority, all datacenters together stand in for one: see <see cref="SeeAll"/>.</para>
/// </remarks>
public sealed class EpochRegister
{
    // Proposers that give up sooner than a choice takes outbid each other for ever. So each attempt has twice the time of the last, up to this factor.
    private const int MaxStretch = 8;

    private readonly TimeSpan _patience;
    private readonly IRandomSource _random;

    // What the others told last, of the present epoch only.
    private readonly Dictionary<ReplicaId, RegisterState> _heard = [];

    // All datacenters, where too few acceptors are among them; else empty. Of the present epoch only.
    private HashSet<ReplicaId> _heirs = [];

    // The attempt of this process; a restart forgets it, and never uses its ballot again. Invariant: the wish is null exactly where there is no attempt.
    private RegisterValue? _wish;
    private Ballot _ballot;
    private MonotonicTime _attemptEnds;
    private int _stretch;

    /// <summary>Starts from what was stored.</summary>
    /// <param name="id">This datacenter, in its present incarnation.</param>
    /// <param name="stored">The last state that was made durable; for a new datacenter, the value that it was told.</param>
    /// <param name="patience">How long the first attempt may take before the next one, at least; at most twice that. Later ones get up to eight times as long.</param>
    /// <param name="random">Keeps two proposers from disturbing each other for ever.</param>
    public EpochRegister(ReplicaId id, RegisterState stored, TimeSpan patience, IRandomSource random)
    {
        ArgumentNullException.ThrowIfNull(stored);
        ArgumentNullException.ThrowIfNull(random);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(patience, TimeSpan.Zero);
        (Id, State, Durable, _patience, _random) = (id, stored, stored, patience, random);
    }

    /// <summary>This datacenter, in its present incarnation.</summary>
    public ReplicaId Id { get; }

    /// <summary>What is to be made durable.</summary>
    public RegisterState State { get; private set; }

    /// <summary>What is durable: this, and nothing else, may be told.</summary>
    public RegisterState Durable { get; private set; }

    /// <summary>Whether this datacenter tries to have a value chosen.</summary>
    public bool IsProposing => _wish is not null;

    /// <summary>Whether this datacenter takes part in the choice of the next value.</summary>
    public bool IsAcceptor => TakesPart(Id);

    /// <summary>Whether the acceptors have lost their majority for good, and all datacenters choose the next value together.</summary>
    public bool IsOrphaned => _heirs.Count > 0;

    /// <summary>Whether a quorum holds the value in force: from then on it survives the loss of all others, those that chose it included.</summary>
    public bool IsSettled => IsQuorum(static _ => true);

    /// <summary>Tries to have a value chosen for the next epoch. When that begins, the attempt has ended: <see cref="State"/> tells whose value was chosen.</summary>
    /// <param name="now">The time.</param>
    /// <param name="next">The value.</param>
    /// <returns>False where this datacenter is no acceptor, or has an attempt under way.</returns>
    public bool TryPropose(MonotonicTime now, RegisterValue next)
    {
        ArgumentNullException.ThrowIfNull(next);
        if (!IsAcceptor || IsProposing)
        {
            return false;
        }

        (_wish, _stretch) = (next, 1);
        BeginAttempt(now);
        return true;
    }

    /// <summary>Gives the attempt up. What others have accepted of it may be chosen all the same.</summary>
    public void Withdraw() => _wish = null;

    /// <summary>Takes in what another datacenter holds.</summary>
    /// <param name="from">The datacenter, in its present incarnation.</param>
    /// <param name="told">What it has made durable.</param>
    public void Hear(ReplicaId from, RegisterState told)
    {
        ArgumentNullException.ThrowIfNull(told);
        if (told.Epoch > State.Epoch)
        {
            Enter(told.Epoch, told.Value);
        }

        if (told.Epoch < State.Epoch || from == Id || (_heard.TryGetValue(from, out var last) && !told.IsAfter(last)))
        {
            return;
        }

        Invariant.Check(told.Value.Equals(State.Value), $"epoch {told.Epoch} has two values: {from} and {Id} hold different ones");
        _heard[from] = told;
        if (IsAcceptor && TakesPart(from))
        {
            Follow(told);
        }

        Decide();
    }

    /// <summary>Tells who the datacenters of the present epoch are. Where no majority of the acceptors is among them, the next value is chosen by all of them, without exception.</summary>
    /// <remarks>That is a quorum like any other: it shares a datacenter with every majority of which anybody is left. A value that only lost acceptors knew is lost with them. Say it again in each epoch.</remarks>
    /// <param name="all">Every datacenter in its present incarnation, this one included; no earlier one of them may be heard any more. Empty where not all are known.</param>
    public void SeeAll(IReadOnlyCollection<ReplicaId> all)
    {
        ArgumentNullException.ThrowIfNull(all);
        _heirs = all.Contains(Id) && all.Count(State.Value.IsAcceptor) < State.Value.Majority ? [.. all] : [];
        if (!IsOrphaned)
        {
            return;
        }

        foreach (var (from, told) in _heard.OrderBy(static each => each.Key).ToArray())
        {
            if (_heirs.Contains(from))
            {
                // Nobody says it again.
                Follow(told);
            }
            else
            {
                // With a late message it could make a majority of the lost, whose value the others have never heard of.
                _heard.Remove(from);
            }
        }

        Decide();
    }

    /// <summary>Tells that a state is durable.</summary>
    /// <param name="written">What <see cref="State"/> was when the write began.</param>
    public void CompleteWrite(RegisterState written)
    {
        ArgumentNullException.ThrowIfNull(written);
        Durable = written;
        Decide();
    }

    /// <summary>Makes another attempt where the last one has come to nothing. Call it now and then.</summary>
    /// <param name="now">The time.</param>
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
        // Counted from what is durable here, not in memory: a process that starts again would use a ballot twice, for two values.
        _ballot = new Ballot(State.Promised.Round + 1, Id);
        _attemptEnds = now + (_patience * _stretch * (1 + (_random.Next(1024) / 1024.0)));
        State = State with { Promised = _ballot };
    }

    private void Follow(RegisterState told)
    {
        // First what was accepted at the lower ballot: after the promise it would come too late.
        if (told.AcceptedAt > State.AcceptedAt && told.AcceptedAt >= State.Promised)
        {
            State = State with { Promised = told.AcceptedAt, AcceptedAt = told.AcceptedAt, Accepted = told.Accepted };
        }

        if (told.Promised > State.Promised)
        {
            State = State with { Promised = told.Promised };
        }
    }

    private void Decide()
    {
        if (FindChosen() is { } chosen)
        {
            Enter(State.Epoch.Next, chosen);
        }
        else if (IsProposing && State.Promised == _ballot && State.AcceptedAt != _ballot && IsQuorum(told => told.Promised == _ballot))
        {
            // What a majority has accepted may be chosen already, and whoever promised this ballot tells of it: the highest one binds this attempt.
            var highest = Told().Where(told => told.Promised == _ballot).MaxBy(told => told.AcceptedAt)!;
            State = State with { AcceptedAt = _ballot, Accepted = highest.Accepted ?? _wish };
        }
    }

    private RegisterValue? FindChosen()
    {
        foreach (var told in Told())
        {
            if (told.Accepted is not null && IsQuorum(other => other.AcceptedAt == told.AcceptedAt))
            {
                return told.Accepted;
            }
        }

        return null;
    }

    private void Enter(Epoch epoch, RegisterValue value)
    {
        State = new RegisterState(epoch, value);
        _heard.Clear();
        _heirs = [];
        _wish = null;
    }

    private bool TakesPart(ReplicaId id) => IsOrphaned ? _heirs.Contains(id) : State.Value.IsAcceptor(id);

    private bool IsQuorum(Func<RegisterState, bool> condition) => Told().Count(condition) >= (IsOrphaned ? _heirs.Count : State.Value.Majority);

    /// <summary>What those who choose in the present epoch are known to have made durable in it, this one included.</summary>
    private IEnumerable<RegisterState> Told()
    {
        if (IsAcceptor && Durable.Epoch == State.Epoch)
        {
            yield return Durable;
        }

        foreach (var (from, told) in _heard)
        {
            if (TakesPart(from))
            {
                yield return told;
            }
        }
    }
}
