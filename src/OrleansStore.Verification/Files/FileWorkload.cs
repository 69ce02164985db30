namespace OrleansStore.Verification.Files;

/// <summary>The state that the file clients of a run share, and the check of their histories. Safe for concurrent use.</summary>
/// <remarks>The clients use two families at a time and then take new ones, which keeps each history short.</remarks>
/// <param name="prefix">The prefix of all paths.</param>
/// <param name="mix">The sizes and the pace.</param>
/// <param name="now">Returns the time of the run.</param>
internal sealed class FileWorkload(string prefix, FileMix mix, Func<TimeSpan> now)
{
    private const int FamiliesInUse = 2;
    private const int OperationsPerFamily = 40;
    private const int MaxViolations = 10;

    // Older families are removed, so that a long run does not fill the disks.
    private const int KeptFamilies = 200;

    private readonly Lock _lock = new();
    private readonly List<FileFamily> _families = [];
    private readonly List<string> _violations = [];
    private long _draws;
    private int _removals;
    private int _segments;
    private long _checkedBytes;
    private TimeSpan _nextLarge;

    public FileMix Mix => mix;

    public TimeSpan Now => now();

    public IReadOnlyList<FileFamily> Families
    {
        get
        {
            lock (_lock)
            {
                return [.. _families];
            }
        }
    }

    /// <summary>Returns the family for the next operation, and whether it is an old one that the caller must remove instead.</summary>
    public (FileFamily Family, bool IsOld) DrawFamily(IRandomSource random)
    {
        lock (_lock)
        {
            if (_families.Count - _removals > KeptFamilies)
            {
                return (_families[_removals++], true);
            }

            for (var added = _draws++ % (FamiliesInUse * OperationsPerFamily) == 0 ? 0 : FamiliesInUse; added < FamiliesInUse; added++)
            {
                _families.Add(new FileFamily(prefix, _families.Count));
            }

            return (_families[^(1 + random.Next(FamiliesInUse))], false);
        }
    }

    /// <summary>Returns a new segment for an inline file, for one block or, if that is allowed and due, for several blocks.</summary>
    public FileSegment DrawSegment(IRandomSource random, bool mayBeLarge)
    {
        lock (_lock)
        {
            var isLarge = mayBeLarge && Now >= _nextLarge;
            _nextLarge = isLarge ? Now + mix.LargeInterval : _nextLarge;

            // A quarter of the lengths are at the limit of inline files or of a block, or one byte off.
            var isAtLimit = random.Next(4) == 0;
            var length = isAtLimit ? (isLarge ? mix.BlockBytes : mix.InlineBytes) + random.Next(3) - 1
                : isLarge ? mix.BlockBytes + 1 + random.Next(mix.MaxExcessBytes)
                : FileSegment.HeaderBytes + random.Next((random.Next(3) == 0 ? mix.InlineBytes : mix.MediumBytes) - FileSegment.HeaderBytes);
            return new FileSegment(++_segments, length);
        }
    }

    public void CountChecked(int bytes) => Interlocked.Add(ref _checkedBytes, bytes);

    public void Report(string violation)
    {
        lock (_lock)
        {
            if (_violations.Count < MaxViolations)
            {
                _violations.Add(violation);
            }
        }
    }

    /// <summary>Checks all histories. Call it once, after all clients have stopped.</summary>
    public FileVerdict Check()
    {
        var (operations, undecided) = (0, 0);
        foreach (var family in Families)
        {
            var history = family.Operations;
            operations += history.Count(static each => each.Outcome != FileOutcome.Unknown);
            if (FileOrderSearch.FindViolation(history, out var isDecided) is { } violation)
            {
                Report($"The history of the files {family} is not linearizable. {violation}");
            }

            undecided += isDecided ? 0 : 1;
        }

        return new FileVerdict { Operations = operations, CheckedBytes = _checkedBytes, Undecided = undecided, Violations = [.. _violations] };
    }
}
