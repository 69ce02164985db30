namespace OrleansStore.Verification.Linearizability;

/// <summary>
/// Searches for an order of one component's steps that explains all responses. This is Wing and Gong's algorithm with Lowe's linked list and memoization.
/// </summary>
/// <remarks>
/// <para>Three techniques keep the search short. First, known revisions must increase along the order, so usually only one of several overlapping steps can
/// come next. Second, an uncertain step (one with an unknown outcome) is placed as late as possible: directly before a step that would otherwise be invalid or
/// would produce a different state. An uncertain step that is never needed is never placed, and only the first of several equivalent ones is tried. Third,
/// memoization prunes states that have already failed.</para>
/// <para>An uncertain step that is placed late may really have happened earlier. Its revision is therefore assumed to lie anywhere after the earliest position
/// to which it could be moved. The search does not always find that position, so it can miss a valid order. If it finds no order, it runs again as a plain
/// search, which tries uncertain steps at every possible position, whether or not they are needed there. The plain search grows with the number of subsets of
/// the uncertain steps. If it reaches its limit, the violation is reported unconfirmed.</para>
/// </remarks>
internal sealed class OrderSearch
{
    // The search with short runs and the plain search each get the step limit divided by this number.
    private const int ExtraShare = 10;

    // A run is a sequence of uncertain steps before one decided step. Their number grows exponentially with their length, and long ones are rarely needed.
    private const int ShortRun = 2;

    private readonly Step[] _byRevision;
    private readonly ComponentModel _model;
    private readonly EventList _events;
    private readonly List<Step> _wide;
    private readonly UncertainHelpers _helpers;
    private readonly ulong[] _done;
    private readonly Dictionary<int, List<Step>> _classes;
    private readonly VisitedStates _visited = new();
    private readonly int _keys;
    private readonly long _maxSteps;
    private readonly Step[] _uncertain;
    private readonly bool _confirms;
    private bool _isPlain;
    private long _limit;
    private ComponentState _scratch;
    private readonly ComponentState _test;
    private int _left;
    private int _maxDetours;
    private int _maxRun;
    private bool _isDetourLeftOut;
    private long _tried;

    /// <param name="steps">The decided steps ordered by begin time, followed by the uncertain ones.</param>
    /// <param name="keys">The number of keys that the steps access.</param>
    /// <param name="contents">The numbering of record contents.</param>
    /// <param name="maxSteps">The number of steps to try before giving up.</param>
    /// <param name="confirms">Whether a plain search confirms a violation.</param>
    public OrderSearch(Step[] steps, int keys, Contents contents, long maxSteps, bool confirms)
    {
        _keys = keys;
        _confirms = confirms;
        _maxSteps = maxSteps;
        var decided = Array.FindAll(steps, step => step.Kind != StepKind.Uncertain);
        _left = decided.Length;
        _byRevision = [.. decided.Where(step => step.Revision != 0).OrderBy(step => step.Revision).ThenBy(step => !step.IsChange)];
        var tellsRevisions = Array.Exists(
            steps, step => step.Revision != 0 || step.RecordRevision != 0 || Array.Exists(step.Conditions, condition => condition.Revisions.Length > 0));
        _model = new ComponentModel(contents, tellsRevisions, [.. decided.Where(step => step.IsChange && step.Revision != 0).Select(step => step.Revision)]);
        _events = new EventList(decided);
        _uncertain = Array.FindAll(steps, step => step.Kind == StepKind.Uncertain);
        _helpers = new UncertainHelpers(_uncertain, contents);
        _wide = [.. _uncertain.Where(step => step.Keys.Length > 1)];
        _classes = steps.Where(step => step.Class != 0).GroupBy(step => step.Class).ToDictionary(alike => alike.Key, alike => alike.ToList());
        _done = new ulong[(steps.Length + 63) / 64];
        _scratch = ComponentState.Create(keys);
        _test = ComponentState.Create(keys);
    }

    public SearchOutcome Run()
    {
        (_limit, _maxRun) = (_maxSteps / ExtraShare, ShortRun);
        if (_uncertain.Length > ShortRun && RunOnce() is { Verdict: LinearizabilityVerdict.Linearizable } found)
        {
            return found;
        }

        // A detour places an uncertain step before a decided step that is valid without it. Detours are expensive and rarely needed, so allow few at first.
        (_limit, _maxRun) = (_tried + _maxSteps, int.MaxValue);
        SearchOutcome outcome = null!;
        foreach (var maxDetours in (ReadOnlySpan<int>)[0, 1, 4, int.MaxValue])
        {
            (_maxDetours, _isDetourLeftOut) = (maxDetours, false);
            _visited.Clear();
            outcome = RunOnce();
            if (outcome.Verdict != LinearizabilityVerdict.NotLinearizable)
            {
                return outcome;
            }

            if (!_isDetourLeftOut)
            {
                break;
            }
        }

        if (!_confirms)
        {
            return outcome;
        }

        _isPlain = true;
        _limit = _tried + Math.Max(1, _maxSteps / ExtraShare);
        _visited.Clear();
        var plain = RunOnce();
        return plain.Verdict == LinearizabilityVerdict.Undecided ? outcome with { StepsTried = _tried } : plain;
    }

    private SearchOutcome RunOnce()
    {
        var frame = new SearchFrame(null, null, ComponentState.Create(_keys), CandidatesFrom(0), 0, 0);
        var deepest = (Left: _left, Frame: frame);
        while (_left > 0)
        {
            if (_tried > _limit)
            {
                for (; frame.Parent is not null; frame = frame.Parent)
                {
                    TakeBack(frame.Step!);
                }

                return new SearchOutcome(LinearizabilityVerdict.Undecided, [], [], _tried);
            }

            if (TryPlaceNext(frame) is { } next)
            {
                frame = next;
                deepest = _left < deepest.Left ? (_left, frame) : deepest;
            }
            else if (frame.Parent is { } parent)
            {
                TakeBack(frame.Step!);
                frame = parent;
            }
            else
            {
                return new SearchOutcome(LinearizabilityVerdict.NotLinearizable, OrderUpTo(deepest.Frame), deepest.Frame.Candidates, _tried);
            }
        }

        return new SearchOutcome(LinearizabilityVerdict.Linearizable, OrderUpTo(frame), [], _tried);
    }

    private static List<Step> OrderUpTo(SearchFrame frame)
    {
        var order = new List<Step>();
        for (var place = frame; place.Step is { } step; place = place.Parent!)
        {
            order.Add(step);
        }

        order.Reverse();
        return order;
    }

    private SearchFrame? TryPlaceNext(SearchFrame frame)
    {
        while (frame.Tried < frame.Candidates.Length)
        {
            var candidate = frame.Candidates[frame.Tried++];
            if (TryPlace(frame, candidate, candidate) is { } next)
            {
                return next;
            }
        }

        return _isPlain ? TryPlaceUncertain(frame) : frame.Run < _maxRun ? TryPlaceHelper(frame) : null;
    }

    /// <summary>In a plain search, tries each uncertain step that could have happened by now.</summary>
    private SearchFrame? TryPlaceUncertain(SearchFrame frame)
    {
        while (frame.HelpersTried < _uncertain.Length && _uncertain[frame.HelpersTried].Begin <= _events.FirstEnd)
        {
            var step = _uncertain[frame.HelpersTried++];
            if (!IsDone(step) && IsFirstOfItsClass(step) && TryPlace(frame, step, step) is { } next)
            {
                return next;
            }
        }

        return null;
    }

    private SearchFrame? TryPlaceHelper(SearchFrame frame)
    {
        // No decided step leads to a valid order by itself. Try each one again with uncertain steps before it.
        for (; frame.Helped < frame.Candidates.Length; frame.Helped++, frame.HelpersTried = 0)
        {
            var candidate = frame.Candidates[frame.Helped];
            if (frame.HelpersTried == 0 && !MayNeedHelp(frame, candidate))
            {
                continue;
            }

            var helpers = _helpers.Of(candidate);
            while (frame.HelpersTried < helpers.Length && helpers[frame.HelpersTried].Begin <= _events.FirstEnd)
            {
                var step = helpers[frame.HelpersTried++];
                if (!IsDone(step) && !IsErasing(frame, step) && IsFirstOfItsClass(step) && TryPlace(frame, step, candidate) is { } next)
                {
                    return next;
                }
            }
        }

        return null;
    }

    /// <summary>
    /// Whether placing an uncertain step before the candidate could matter. It could if the candidate is invalid here, or if the candidate would overwrite only
    /// some of the uncertain step's changes (a detour).
    /// </summary>
    private bool MayNeedHelp(SearchFrame frame, Step candidate)
    {
        frame.IsDetour = IsPossible(frame, candidate);
        if (!frame.IsDetour)
        {
            return true;
        }

        if (!_wide.Exists(step => !IsDone(step) && candidate.ChangesAny(step.Keys) && !candidate.ChangesAllOf(step)))
        {
            return false;
        }

        _isDetourLeftOut |= frame.Detours == _maxDetours;
        return frame.Detours < _maxDetours;
    }

    private bool IsPossible(SearchFrame frame, Step step)
    {
        frame.State.CopyTo(_test);
        return _model.TryApply(step, _test);
    }

    /// <summary>Whether an uncertain step would overwrite all changes of the preceding uncertain step, regardless of the state.</summary>
    private static bool IsErasing(SearchFrame frame, Step step) => frame.IsPending && step.Conditions.Length == 0 && step.ChangesAllOf(frame.Step!);

    /// <summary>Among equivalent uncertain steps, only the one that began first is tried, because it explains everything that the others could.</summary>
    private bool IsFirstOfItsClass(Step step)
    {
        if (step.Class == 0)
        {
            return true;
        }

        var alike = _classes[step.Class];
        return ReferenceEquals(alike.Find(other => !IsDone(other)), step);
    }

    /// <param name="frame">The current position in the order.</param>
    /// <param name="step">The step to place.</param>
    /// <param name="target">The decided step that is being placed, or for which the uncertain step is being placed.</param>
    /// <returns>The new frame; null if the step is invalid here or the resulting state has already failed.</returns>
    private SearchFrame? TryPlace(SearchFrame frame, Step step, Step target)
    {
        _tried++;
        var isUncertain = step.Kind == StepKind.Uncertain;
        if (!_isPlain && !MayFollow(frame, step))
        {
            return null;
        }

        var floor = !isUncertain ? 0 : _isPlain ? frame.State.LastRevision : FloorOf(frame, step);
        frame.State.CopyTo(_scratch);
        if (!_model.TryApply(step, _scratch, floor) || (!_isPlain && !IsNeeded(frame, step)))
        {
            return null;
        }

        SetDone(step, true);
        if ((_isPlain || !isUncertain) && !_visited.TryAdd(_done, _scratch, frame.Detours))
        {
            SetDone(step, false);
            return null;
        }

        if (!isUncertain)
        {
            _events.Lift(step);
            _left--;
        }

        var state = _scratch;
        _scratch = ComponentState.Create(_keys);
        var firstByRevision = FirstByRevision(frame.FirstByRevision);
        return new SearchFrame(
            frame,
            step,
            state,
            isUncertain && !_isPlain ? [target] : CandidatesFrom(firstByRevision),
            firstByRevision,
            frame.Detours + (isUncertain && frame.IsDetour ? 1 : 0))
        {
            LeastRevision = isUncertain ? _model.LeastAbove(floor) : 0,
        };
    }

    private void TakeBack(Step step)
    {
        SetDone(step, false);
        if (step.Kind != StepKind.Uncertain)
        {
            _events.PutBack(step);
            _left++;
        }
    }

    /// <summary>
    /// Returns the decided steps that may come next. Known revisions increase along the order, and a change precedes all steps that observed its revision, so
    /// the next step by revision is known.
    /// </summary>
    private Step[] CandidatesFrom(int firstByRevision)
    {
        var candidates = _events.Candidates();

        // Try steps without a revision first. If two orders produce the same state, the first one tried represents both. Placing such a step earlier leaves
        // more revisions available for the uncertain steps after it.
        var withoutRevision = Array.FindAll(candidates, step => step.Revision == 0);
        var withRevision = Array.FindAll(
            candidates,
            step => step.Revision != 0
                && (firstByRevision == _byRevision.Length
                    || (step.Revision == _byRevision[firstByRevision].Revision && step.IsChange == _byRevision[firstByRevision].IsChange)));
        return [.. withoutRevision, .. withRevision];
    }

    private int FirstByRevision(int first)
    {
        while (first < _byRevision.Length && IsDone(_byRevision[first]))
        {
            first++;
        }

        return first;
    }

    /// <summary>
    /// Whether a step may follow the uncertain steps at the end of the current order. Each of them must share a key with a later step. Two uncertain steps that
    /// share no key are placed in index order.
    /// </summary>
    private static bool MayFollow(SearchFrame frame, Step step)
    {
        if (!frame.IsPending)
        {
            return true;
        }

        if (step.Kind == StepKind.Uncertain)
        {
            return step.Touches(frame.Step!) || step.Index > frame.Step!.Index;
        }

        for (var place = frame; place.IsPending; place = place.Parent!)
        {
            var isTouched = step.Touches(place.Step!);
            for (var later = frame; later != place && !isTouched; later = later.Parent!)
            {
                isTouched = later.Step!.Touches(place.Step!);
            }

            if (!isTouched)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Whether the preceding uncertain step is needed. If this step is valid without it, this step must overwrite some but not all of its changes. If it
    /// overwrites none, the uncertain step could come later. If it overwrites all, the uncertain step could be omitted.
    /// </summary>
    private bool IsNeeded(SearchFrame frame, Step step)
    {
        if (!frame.IsPending || !step.Touches(frame.Step!))
        {
            return true;
        }

        var before = frame.Parent!;
        return !IsPossible(before, step) || (step.ChangesAny(frame.Step!.Keys) && !step.ChangesAllOf(frame.Step));
    }

    /// <summary>
    /// Returns an exclusive lower bound on the revision of an uncertain step. This is the bucket's revision at the earliest position to which the step could be
    /// moved without changing any response.
    /// </summary>
    /// <remarks>
    /// Preceding uncertain steps that it cannot pass are moved with it, in order. Each of them may really have happened before a response whose revision is too
    /// high for it at its current position.
    /// </remarks>
    private ulong FloorOf(SearchFrame frame, Step uncertain)
    {
        List<Step> moved = [uncertain];
        var floor = 0UL;
        var place = frame;
        for (; place.Step is { } step; place = place.Parent!)
        {
            if (MayComeAfter(place, moved))
            {
                continue;
            }

            if (!place.IsPending)
            {
                break;
            }

            moved.Insert(0, step);
            floor = Math.Max(floor, place.LeastRevision);
        }

        return Math.Max(floor, place.State.LastRevision);
    }

    /// <summary>Whether the step of a frame would get the same response if it came after the moved steps, which currently follow it.</summary>
    private bool MayComeAfter(SearchFrame place, List<Step> moved)
    {
        var step = place.Step!;
        if (moved.Exists(other => step.End < other.Begin || step.ChangesAny(other.Keys) || (step.RecordRevision != 0 && other.ChangesAny(step.Keys))))
        {
            // The step ended before a moved step began, a moved step depends on its changes, or it observed another write's revision.
            return false;
        }

        if (!moved.Exists(step.Touches))
        {
            return true;
        }

        // Apply the moved steps without revision floors. If they can be moved further, their revisions need not fit this position.
        place.Parent!.State.CopyTo(_test);
        return moved.TrueForAll(other => _model.TryApply(other, _test)) && _model.TryApply(step, _test);
    }

    private bool IsDone(Step step) => (_done[step.Index / 64] >> (step.Index % 64) & 1) != 0;

    private void SetDone(Step step, bool isDone)
    {
        var bit = 1UL << (step.Index % 64);
        _done[step.Index / 64] = isDone ? _done[step.Index / 64] | bit : _done[step.Index / 64] & ~bit;
    }
}
