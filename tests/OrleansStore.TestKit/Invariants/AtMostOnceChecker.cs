using OrleansStore.Verification;

namespace OrleansStore.TestKit.Invariants;

/// <summary>
/// Checks that a request takes effect at no more than one revision, and that every reported outcome agrees with its effect (invariants
/// "exactly once" and "unknown is not failed"). Not thread-safe.
/// </summary>
/// <param name="report">Receives each violation.</param>
public sealed class AtMostOnceChecker(Action<Violation> report)
{
    private readonly Dictionary<(BucketId, ulong), Revision> _effects = [];
    private readonly Dictionary<(BucketId, ulong), RequestAnswered> _answers = [];

    /// <summary>Records a change. The same change may be observed many times and in many replicas.</summary>
    public void Observe(in EffectSeen seen)
    {
        var request = (seen.Bucket, seen.Mark);
        if (!_effects.TryAdd(request, seen.Revision))
        {
            if (_effects[request] != seen.Revision)
            {
                Report(request, $"took effect at revision {_effects[request]} and again at {seen.Revision}");
            }

            return;
        }

        if (_answers.TryGetValue(request, out var answer))
        {
            Compare(request, answer, seen.Revision);
        }
    }

    /// <summary>Records an outcome that was reported to a client.</summary>
    public void Observe(in RequestAnswered answer)
    {
        var request = (answer.Bucket, answer.Mark);
        if (_answers.TryGetValue(request, out var earlier)
            && (earlier.Fate != answer.Fate || (earlier.Revision != answer.Revision && earlier.Revision != Revision.None && answer.Revision != Revision.None)))
        {
            Report(request, $"was reported as {earlier.Fate} at revision {earlier.Revision}, and later as {answer.Fate} at {answer.Revision}");
        }

        _answers[request] = answer;
        if (_effects.TryGetValue(request, out var revision))
        {
            Compare(request, answer, revision);
        }
    }

    /// <summary>Checks that every request reported as applied within a range of revisions was observed as a change.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="from">The revision from which all changes were observed. Requests applied before it are not checked.</param>
    /// <param name="last">The last revision seen.</param>
    /// <param name="isMarked">Returns whether the effect of a request can be recognized. A delete, for example, has no value to carry the mark.</param>
    public void CheckAllSeen(BucketId bucket, Revision from, Revision last, Func<ulong, bool> isMarked)
    {
        ArgumentNullException.ThrowIfNull(isMarked);
        foreach (var (request, answer) in _answers)
        {
            if (request.Item1 == bucket && answer.Fate == RequestFate.Applied && answer.Revision >= from && answer.Revision <= last && isMarked(request.Item2)
                && !_effects.ContainsKey(request))
            {
                Report(request, $"was reported as applied at revision {answer.Revision}, but the history up to {last} does not have it");
            }
        }
    }

    private void Compare((BucketId, ulong) request, RequestAnswered answer, Revision effect)
    {
        if (answer.Fate == RequestFate.ChangedNothing)
        {
            Report(request, $"was reported to have changed nothing, but took effect at revision {effect}");
        }
        else if (answer.Revision != Revision.None && answer.Revision != effect)
        {
            Report(request, $"was reported as applied at revision {answer.Revision}, but took effect at {effect}");
        }
    }

    private void Report((BucketId Bucket, ulong Mark) request, string what) =>
        report(new Violation(VerifiedProperty.AtMostOnce, $"bucket {request.Bucket}: request {request.Mark:x} {what}"));
}
