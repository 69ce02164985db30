using OrleansStore.Verification.Histories;

namespace OrleansStore.Verification.Linearizability;

/// <summary>Decides whether the responses that clients received could have come from a single copy of the data that executes one operation at a time.</summary>
/// <remarks>
/// <para>The model matches the store. It has records with values, content types and modify revisions, and transactions with all kinds of guards. Each response
/// carries the bucket's revision, which must increase strictly with every change and never decrease. A write with an unknown outcome may take effect once, at
/// any time after it began, or never.</para>
/// <para>The model ignores the create revisions, versions, flags and owners of records. A false violation is possible only in a history with many writes of
/// unknown outcome, if the violation could not be confirmed within the search limit. A violation can be missed if it depends on revisions that no client
/// received. Examples are a guard on the revision of a record written with an unknown outcome, and such writes that only the order of revisions across several
/// keys could distinguish.</para>
/// </remarks>
public static class LinearizabilityChecker
{
    /// <summary>Checks a history.</summary>
    /// <param name="history">The operations of all clients, in any order. Operations without effect are ignored.</param>
    /// <param name="options">The search limits; null for the defaults.</param>
    /// <exception cref="ArgumentException">A transaction puts a record that expires: such histories cannot be checked.</exception>
    public static LinearizabilityReport Check(IReadOnlyList<ClientOperation> history, LinearizabilityOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(history);
        options ??= new LinearizabilityOptions();
        var verdict = LinearizabilityVerdict.Linearizable;
        var observation = history.Where(operation => operation.Fate != OperationFate.WithoutEffect).ToList();
        var components = HistoryComponents.Divide(observation);
        var tried = 0L;
        foreach (var component in components)
        {
            var outcome = Search(component, options.MaxStepsPerComponent);
            tried += outcome.StepsTried;
            if (outcome.Verdict == LinearizabilityVerdict.NotLinearizable)
            {
                return new LinearizabilityReport(outcome.Verdict, observation.Count, components.Count, tried, Explain(component, options));
            }

            verdict = outcome.Verdict == LinearizabilityVerdict.Undecided ? outcome.Verdict : verdict;
        }

        return new LinearizabilityReport(verdict, observation.Count, components.Count, tried, null);
    }

    internal static SearchOutcome Search(IEnumerable<ClientOperation> component, long maxSteps, bool confirms = true)
    {
        var contents = new Contents();
        var compiler = new StepCompiler(contents);
        var steps = compiler.Compile(component);
        return new OrderSearch(steps, compiler.KeyCount, contents, maxSteps, confirms).Run();
    }

    private static Counterexample Explain(IReadOnlyList<ClientOperation> component, LinearizabilityOptions options)
    {
        // Confirming every intermediate violation would use up most of the search limit, and is rarely needed. So shrink without confirmation first, and repeat
        // with confirmation only if the result is not a violation.
        var small = new CounterexampleShrinker(options, confirms: false).Shrink(component);
        var outcome = Search(small, options.MaxStepsPerComponent);
        if (outcome.Verdict != LinearizabilityVerdict.NotLinearizable)
        {
            small = new CounterexampleShrinker(options, confirms: true).Shrink(component);
            outcome = Search(small, options.MaxStepsPerComponent);
        }

        return new Counterexample(
            small,
            [.. outcome.Order.Select(step => step.Operation)],
            [.. outcome.Stuck.Select(step => step.Operation)],
            [.. component.OrderBy(operation => operation.Begin)]);
    }
}
