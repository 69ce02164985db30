namespace OrleansStore.Verification.Files;

/// <summary>The result of checking the files of a run.</summary>
internal sealed record FileVerdict
{
    public static readonly FileVerdict None = new();

    /// <summary>The number of operations with a definite answer.</summary>
    public int Operations { get; init; }

    /// <summary>The number of bytes that were read and compared.</summary>
    public long CheckedBytes { get; init; }

    /// <summary>The number of families whose history was too complex to check.</summary>
    public int Undecided { get; init; }

    /// <summary>One text for each wrong answer, and for each file or disk that is wrong at the end.</summary>
    public IReadOnlyList<string> Violations { get; init; } = [];

    /// <summary>Sentences about the state of the disks at the end.</summary>
    public IReadOnlyList<string> Findings { get; init; } = [];

    /// <summary>The reason why files were not checked, or null.</summary>
    public string? LeftOut { get; init; }
}
