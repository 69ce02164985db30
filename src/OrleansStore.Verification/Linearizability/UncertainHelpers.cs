namespace OrleansStore.Verification.Linearizability;

/// <summary>
/// Finds the uncertain steps ("helpers") that could be useful directly before a decided step. The result does not depend on the state, so it is computed once
/// per step.
/// </summary>
internal sealed class UncertainHelpers(Step[] uncertain, Contents contents)
{
    private readonly Dictionary<int, Step[]> _found = [];

    /// <summary>
    /// Returns the uncertain steps, ordered by begin time, that could make a decided step valid, either directly or by satisfying the guard of another helper.
    /// </summary>
    public Step[] Of(Step decided)
    {
        if (!_found.TryGetValue(decided.Index, out var helpers))
        {
            _found.Add(decided.Index, helpers = Find(decided));
        }

        return helpers;
    }

    private Step[] Find(Step decided)
    {
        var isHelper = Array.ConvertAll(uncertain, step => MayComeLast(step, decided) || IsLastChance(step, decided));
        for (var isGrowing = true; isGrowing;)
        {
            isGrowing = false;
            for (var i = 0; i < uncertain.Length; i++)
            {
                if (!isHelper[i]
                    && (uncertain.Where((other, place) => isHelper[place] && other.Conditions.Any(condition => uncertain[i].ChangesAny([condition.Key]))).Any()
                        || MayComeBefore(uncertain[i], decided, isHelper)))
                {
                    isHelper[i] = isGrowing = true;
                }
            }
        }

        return [.. uncertain.Where((_, i) => isHelper[i])];
    }

    /// <summary>
    /// Whether a step could be useful before other helpers: the decided step needs some of its changes, and the other helpers overwrite the conflicting ones.
    /// </summary>
    private bool MayComeBefore(Step step, Step decided, bool[] isHelper) =>
        decided.Kind != StepKind.Read && step.Changes.Length > 1 && step.ChangesAny(decided.Keys)
        && Array.TrueForAll(step.Changes, change => IsAllowed(decided, change)
            || uncertain.Where((other, place) => isHelper[place] && other.ChangesAny([change.Key])).Any());

    /// <summary>
    /// Whether the decided step may invalidate a guard of the uncertain step. If a later step needs the uncertain step's changes, this is then its last
    /// possible position.
    /// </summary>
    private static bool IsLastChance(Step step, Step decided) => Array.Exists(step.Conditions, condition => decided.ChangesAny([condition.Key]));

    /// <summary>Whether the decided step could be valid directly after the uncertain one, considering only the keys that the uncertain step changes.</summary>
    private bool MayComeLast(Step step, Step decided)
    {
        if (decided.Kind == StepKind.Read)
        {
            // A read observes the last write before it.
            return Array.Exists(step.Changes, change => change.Key == decided.Keys[0] && change.Content == decided.Content);
        }

        return step.ChangesAny(decided.Keys) && Array.TrueForAll(step.Changes, change => IsAllowed(decided, change));
    }

    private bool IsAllowed(Step decided, Change left)
    {
        var existsAfter = left.Content != 0;
        if (decided.Kind != StepKind.Rejected
            && Array.Exists(decided.Changes, change => change.Key == left.Key && change.Existed is { } existed && existed != existsAfter))
        {
            return false;
        }

        for (var i = 0; i < decided.Conditions.Length; i++)
        {
            var condition = decided.Conditions[i];
            var isReported = decided.Kind != StepKind.Rejected || i <= decided.FailedCondition;
            if (condition.Key == left.Key && isReported
                && CouldHold(condition, left.Content) is { } holds
                && holds == (decided.Kind == StepKind.Rejected && i == decided.FailedCondition))
            {
                return false;
            }
        }

        return true;
    }

    /// <returns>Null if the result depends on the revision.</returns>
    private bool? CouldHold(Condition condition, int content) => condition.Kind switch
    {
        GuardKind.Exists => content != 0,
        GuardKind.NotExists => content == 0,
        GuardKind.ValueEquals => contents.ValueOf(content) == condition.Value,
        GuardKind.RevisionIn => content == 0 ? false : null,
        _ => content == 0 ? true : null,
    };
}
