using System.Globalization;

namespace OrleansStore;

/// <summary>Names one version of a path.</summary>
/// <param name="Value">Twice the revision that wrote it, plus one for a file. An expiry and the next put can share a revision.</param>
internal readonly record struct VersionId(ulong Value)
{
    /// <summary>Stands for the null version of a path, whichever number that has.</summary>
    public static readonly VersionId Null;

    /// <summary>Stands for the newest version of a path in a read. That may be a delete marker.</summary>
    public static readonly VersionId Newest = new(ulong.MaxValue);

    private const string NullText = "null";
    private const string MarkerSuffix = "d";

    public bool IsMarker => this != Null && Value % 2 == 0;

    public Revision Revision => new(Value / 2);

    public static VersionId OfFile(Revision revision) => new((2 * Math.Min(revision.Value, long.MaxValue - 1)) + 1);

    public static VersionId OfMarker(Revision revision) => new(OfFile(revision).Value - 1);

    /// <summary>Reads the result of <see cref="ToString"/>; null for any other text.</summary>
    public static VersionId? Parse(string text)
    {
        var isMarker = text.EndsWith(MarkerSuffix, StringComparison.Ordinal);
        var id = !ulong.TryParse(isMarker ? text[..^1] : text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? Null
            : isMarker ? OfMarker(new(revision))
            : OfFile(new(revision));
        return id.ToString() == text ? id : null;
    }

    /// <summary>Returns the revision, with the letter d after that of a delete marker.</summary>
    public override string ToString() => this == Null ? NullText : Revision.Value.ToString(CultureInfo.InvariantCulture) + (IsMarker ? MarkerSuffix : "");
}
