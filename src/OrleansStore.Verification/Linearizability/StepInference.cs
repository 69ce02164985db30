namespace OrleansStore.Verification.Linearizability;

/// <summary>Derives facts from all responses together before the search starts.</summary>
/// <remarks>If every write has a unique value, this leaves little to search, because an uncertain write whose value was observed must have happened.</remarks>
internal static class StepInference
{
    public static Step[] Infer(Step[] steps, Contents contents)
    {
        steps = [.. steps];
        while (TryConfirm(steps, contents))
        {
        }

        MergeUnobserved(steps, contents);
        Classify(steps);
        return steps;
    }

    /// <summary>
    /// Confirms writes whose unique value another step observed. Such a write happened before the observer ended, at the revision that the observer saw.
    /// </summary>
    private static bool TryConfirm(Step[] steps, Contents contents)
    {
        var writers = FindOnlyWriters(steps, contents);
        var isAnyConfirmed = false;
        foreach (var (key, value, revision, end) in steps.SelectMany(step => Observations(step, contents)).ToList())
        {
            if (writers.GetValueOrDefault((key, value), -1) is var place && place < 0)
            {
                continue;
            }

            // An uncertain write that was observed before it was sent stays uncertain. The search reports the violation.
            var writer = steps[place];
            if (writer.Kind == StepKind.Uncertain && writer.Begin <= end)
            {
                steps[place] = writer with { Kind = StepKind.Applied, End = end, Revision = revision };
                isAnyConfirmed = true;
            }
            else if (writer.Kind == StepKind.Applied && ((writer.Revision == 0 && revision != 0) || (writer.End > end && writer.Begin <= end)))
            {
                steps[place] = writer with
                {
                    End = writer.Begin <= end && end < writer.End ? end : writer.End,
                    Revision = writer.Revision == 0 ? revision : writer.Revision
                };
                isAnyConfirmed = true;
            }
        }

        return isAnyConfirmed;
    }

    /// <summary>Maps each key and value to the position of the only step that writes it, or to -1 if several do.</summary>
    private static Dictionary<(int Key, int Value), int> FindOnlyWriters(Step[] steps, Contents contents)
    {
        var writers = new Dictionary<(int, int), int>();
        for (var place = 0; place < steps.Length; place++)
        {
            if (steps[place].Kind is not (StepKind.Applied or StepKind.Uncertain))
            {
                continue;
            }

            foreach (var change in steps[place].Changes)
            {
                var written = (change.Key, contents.ValueOf(change.Content));
                writers[written] = writers.ContainsKey(written) ? -1 : place;
            }
        }

        return writers;
    }

    /// <summary>Returns the values that a step is known to have observed, with their reported revisions.</summary>
    private static IEnumerable<(int Key, int Value, ulong Revision, TimeSpan End)> Observations(Step step, Contents contents)
    {
        if (step.Kind == StepKind.Read && step.Content != 0)
        {
            yield return (step.Keys[0], contents.ValueOf(step.Content), step.RecordRevision, step.End);
        }

        if (step.Kind is StepKind.Applied or StepKind.Missing)
        {
            foreach (var condition in step.Conditions)
            {
                if (condition.Kind == GuardKind.ValueEquals)
                {
                    yield return (condition.Key, condition.Value, 0, step.End);
                }
            }
        }
    }

    /// <summary>Merges all contents that no read observed and no guard mentions into one.</summary>
    private static void MergeUnobserved(Step[] steps, Contents contents)
    {
        var observed = steps.Where(step => step.Kind == StepKind.Read).Select(step => (step.Keys[0], contents.ValueOf(step.Content)))
            .Concat(steps.SelectMany(step => step.Conditions).Select(condition => (condition.Key, condition.Value)))
            .ToHashSet();
        for (var place = 0; place < steps.Length; place++)
        {
            steps[place] = steps[place] with
            {
                Changes = Array.ConvertAll(
                    steps[place].Changes,
                    change => change.Content == 0 || observed.Contains((change.Key, contents.ValueOf(change.Content)))
                        ? change
                        : change with { Content = Contents.Unobserved }),
            };
        }
    }

    /// <summary>Groups unguarded uncertain steps that make the same changes into equivalence classes.</summary>
    private static void Classify(Step[] steps)
    {
        var classes = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var step in steps)
        {
            if (step.Kind == StepKind.Uncertain && step.Conditions.Length == 0)
            {
                var name = string.Join(',', step.Changes.OrderBy(change => change.Key).Select(change => $"{change.Key}={change.Content}"));
                classes.TryAdd(name, classes.Count + 1);
                step.Class = classes[name];
            }
        }
    }
}
