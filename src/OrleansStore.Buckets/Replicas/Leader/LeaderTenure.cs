using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>The period in which this replica leads and has applied an entry of its term. Only then is its state current enough for a leader's duties.</summary>
/// <remarks>
/// A tenure knows only its own proposals, so it must begin with none outstanding. A split therefore ends it when it is appended, not when it is applied.
/// </remarks>
internal sealed class LeaderTenure(RaftCore core, AppliedState applied, ReplicaClock clock, PendingSplit split)
{
    // The term for which the handlers of Began have run; None if this replica may not serve.
    private Term _term;

    /// <summary>Raised by <see cref="Check"/> once for each term. A new leader takes over the deadlines of locks and leases here.</summary>
    public event Action? Began;

    /// <summary>Raised by <see cref="Check"/> when it finds that the tenure is over. It is not raised if the next one has already begun.</summary>
    public event Action? Ended;

    /// <summary>The result of the last <see cref="Check"/>.</summary>
    public bool WasActive => _term != Term.None;

    /// <summary>Whether <see cref="Began"/> was raised in the current term.</summary>
    public bool HasBegun => WasActive && _term == core.Term;

    /// <summary>When the last tenure began.</summary>
    public MonotonicTime Since { get; private set; }

    /// <summary>Returns whether this replica is in a tenure now, and raises the events if that has changed.</summary>
    public bool Check()
    {
        if (core.Role != RaftRole.Leader || applied.Term != core.Term || split.Exists)
        {
            End();
        }
        else if (_term != core.Term)
        {
            (_term, Since) = (core.Term, clock.Now);
            Began?.Invoke();
        }

        return WasActive;
    }

    /// <summary>Ends the tenure. If this replica still leads, the next check begins another.</summary>
    public void End()
    {
        if (WasActive)
        {
            _term = Term.None;
            Ended?.Invoke();
        }
    }
}
