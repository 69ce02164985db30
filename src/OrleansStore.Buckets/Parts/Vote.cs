namespace OrleansStore.Buckets.Parts;

/// <summary>A bucket's vote on an attempt at a cross-bucket transaction.</summary>
/// <param name="status">The vote.</param>
/// <param name="result">
/// With <see cref="VoteStatus.Yes"/>, the result that the part will have. With <see cref="VoteStatus.Committed"/>, the result it had. With
/// <see cref="VoteStatus.No"/>, the reason: <see cref="WriteStatus.Throttled"/> if another attempt may succeed, <see cref="WriteStatus.Applied"/> with the
/// original result if an earlier attempt committed, or else a rejection of the request. With <see cref="VoteStatus.None"/>, the reason there is no vote.
/// </param>
/// <param name="time">The bucket's applied time, or <see cref="WallTime.Zero"/> if not reported.</param>
public sealed class Vote(VoteStatus status, WriteResult result, WallTime time = default)
{
    /// <summary>The vote.</summary>
    public VoteStatus Status => status;

    /// <summary>The result of the part, or the reason it was not accepted.</summary>
    public WriteResult Result => result;

    /// <summary>The bucket's applied time, or <see cref="WallTime.Zero"/> if not reported.</summary>
    public WallTime Time => time;

    /// <summary>
    /// Whether a no vote only contradicts the attempt's <see cref="Presumption"/>. The result is then the false guard, the failure of the presumed branch, or
    /// <see cref="WriteStatus.Throttled"/> if the bucket did not find the false guard or the failure that it should confirm.
    /// </summary>
    internal bool IsObjection { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{status} ({result.Status})";

    /// <summary>Returns the vote without the records that its steps have read. These steps count as truncated.</summary>
    internal Vote WithoutRecords() => result.Steps.IsEmpty ? this : new Vote(
        status, result with { Steps = [.. result.Steps.Select(static step => step.Records.IsEmpty ? step : new StepResult { HasMore = true })] }, time)
    {
        IsObjection = IsObjection,
    };
}
