using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Counts the recent blocks of one bucket without an entry for each. Not safe for concurrent use.</summary>
/// <remarks>The blocks of a short period form a cohort, which is a range of create revisions. They all have the age of the first one.</remarks>
internal sealed class YoungBlocks(TimeSpan maxAge)
{
    private const int MaxCohorts = 30;

    private readonly List<Cohort> _cohorts = [];

    // Invariant: a new cohort begins above this revision, so a block is always subtracted from the cohort that it was added to.
    private Revision _newest;

    /// <summary>Notes that a block was written just now. Call it before <see cref="Add"/>.</summary>
    public void NoteCreation(BlockSummary block, MonotonicTime now)
    {
        if (block.Created > _newest && (_cohorts.Count == 0 || now - _cohorts[^1].Began >= maxAge / MaxCohorts))
        {
            _cohorts.Add(new Cohort(block.Created, now, []));
        }
    }

    /// <summary>Adds a block of any age, or subtracts it if the sign is -1.</summary>
    public void Add(BlockSummary block, int sign)
    {
        _newest = block.Created > _newest ? block.Created : _newest;
        if (CohortOf(block)?.Blocks is { } counts)
        {
            counts[block.Copies] = counts.GetValueOrDefault(block.Copies) + sign;
        }
    }

    public void Age(MonotonicTime now) => _cohorts.RemoveAll(cohort => now - cohort.Began >= maxAge);

    public long Count(CopySet copies) => _cohorts.Sum(cohort => cohort.Blocks.GetValueOrDefault(copies));

    public bool IsYoungerThan(BlockSummary block, TimeSpan age, MonotonicTime now) => CohortOf(block) is { } cohort && now - cohort.Began < age;

    private Cohort? CohortOf(BlockSummary block) => _cohorts.FindLast(cohort => cohort.First <= block.Created);

    private sealed record Cohort(Revision First, MonotonicTime Began, Dictionary<CopySet, long> Blocks);
}
