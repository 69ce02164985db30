using OrleansStore.Discovery.Model;

namespace OrleansStore.Discovery.Checks;

/// <summary>Decides which results of one check's probes are written.</summary>
internal sealed class ProbeResults
{
    // Many health pages contain a time or a counter. Writing each would wake every query of the service.
    public static readonly TimeSpan OutputInterval = TimeSpan.FromMinutes(1);

    private bool _isFailing;
    private int _streak;

    /// <summary>Counts a result, and returns the status to write; null if nothing is written.</summary>
    /// <param name="stored">The check as it is stored.</param>
    /// <param name="status">The status of the probe.</param>
    /// <param name="output">The output of the probe.</param>
    /// <param name="sinceLastWrite">The time since this runner last wrote a result of the check.</param>
    public CheckStatus? Add(HealthCheck stored, CheckStatus status, string output, TimeSpan sinceLastWrite)
    {
        var isFailing = status == CheckStatus.Critical;
        (_streak, _isFailing) = (isFailing == _isFailing ? Math.Min(_streak, int.MaxValue - 1) + 1 : 1, isFailing);
        if (status != stored.Status && _streak < (isFailing ? stored.FailuresBeforeCritical : stored.SuccessesBeforePassing))
        {
            // A failure never improves a critical check to a warning, although each new runner counts from zero.
            var warns = isFailing && stored is { Status: CheckStatus.Passing, FailuresBeforeWarning: > 0 } && _streak >= stored.FailuresBeforeWarning;
            return warns ? CheckStatus.Warning : null;
        }

        return status != stored.Status || (output != stored.Output && sinceLastWrite >= OutputInterval) ? status : null;
    }
}
