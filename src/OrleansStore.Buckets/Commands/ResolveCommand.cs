using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Buckets.Commands;

/// <summary>Commits or aborts a bucket's part of a cross-bucket transaction, or queries its vote. From feature level 2 on.</summary>
public sealed class ResolveCommand : BucketCommand
{
    /// <summary>The most attempts that one command can name as finished.</summary>
    public const int MaxFinished = 250;

    /// <summary>Creates the command.</summary>
    /// <param name="stamp">The leader's wall-clock time.</param>
    /// <param name="id">The attempt.</param>
    /// <param name="verdict">The decision or query.</param>
    /// <param name="finished">Other attempts that all buckets have committed. At most <see cref="MaxFinished"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public ResolveCommand(WallTime stamp, PartId id, PartVerdict verdict, ImmutableArray<PartId> finished = default)
        : base(CommandKind.Resolve, stamp)
    {
        finished = finished.IsDefault ? [] : finished;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(finished.Length, MaxFinished, nameof(finished));
        if (!id.Made.IsStorable || verdict is < PartVerdict.Commit or > PartVerdict.Ask || finished.Any(static part => !part.Made.IsStorable))
        {
            throw new ArgumentException($"An attempt made at {id.Made} cannot be resolved with the verdict {verdict}.", nameof(id));
        }

        (Id, Verdict, Finished) = (id, verdict, finished);
    }

    /// <summary>The attempt.</summary>
    public PartId Id { get; }

    /// <summary>The decision or query.</summary>
    public PartVerdict Verdict { get; }

    /// <summary>Earlier attempts that all participants have finished. The bucket may drop them once their retention time has passed.</summary>
    public ImmutableArray<PartId> Finished { get; }
}
