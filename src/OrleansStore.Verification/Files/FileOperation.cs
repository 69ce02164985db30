using System.Globalization;

namespace OrleansStore.Verification.Files;

/// <summary>One operation on the paths of a <see cref="FileFamily"/>, as its client observed it. Failed operations are not recorded.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Path">The index of the path; for a move, of the target.</param>
/// <param name="Begin">When the request was sent.</param>
internal sealed record FileOperation(FileOperationKind Kind, int Path, TimeSpan Begin)
{
    public FileOutcome Outcome { get; init; } = FileOutcome.Unknown;

    /// <summary>When the answer arrived. It is not used if the outcome is unknown.</summary>
    public TimeSpan End { get; init; }

    /// <summary>The index of the source of a move.</summary>
    public int Source { get; init; }

    /// <summary>The content that was read, put, appended or undeleted, or whose time to live ends.</summary>
    public FileContent? Content { get; init; }

    /// <summary>The state that a put requires, or null for none.</summary>
    public FileVersion? Expected { get; init; }

    /// <summary>The revision of the file in the answer.</summary>
    public Revision Revision { get; init; }

    /// <summary>The size of the file in the answer.</summary>
    public long Size { get; init; }

    /// <summary>Whether the answer says that the path had no file before.</summary>
    public bool Created { get; init; }

    public override string ToString()
    {
        var time = Outcome == FileOutcome.Unknown ? "" : string.Create(CultureInfo.InvariantCulture, $" to {End.TotalSeconds:0.000} s");
        var from = Kind == FileOperationKind.Move ? $"{FileFamily.NameOf(Source)} to " : "";
        var result = Outcome == FileOutcome.Done && Kind != FileOperationKind.Delete
            ? $", revision {Revision}, {Size} bytes{(Created ? ", created" : "")}"
            : "";
        var details = (Content is null ? "" : $" {Content}") + (Expected is null ? "" : $" if it has {Expected}");
        return string.Create(
            CultureInfo.InvariantCulture, $"{Begin.TotalSeconds:0.000} s{time}: {Kind} {from}{FileFamily.NameOf(Path)}{details}: {Outcome}{result}");
    }
}
