using System.Globalization;

namespace OrleansStore;

/// <summary>The ranges of revisions that the name of a version has had. An update or an undeletion gives it another revision than its id.</summary>
/// <remarks>The version was the current file throughout each range, so none of these revisions can stand for another version of its path.</remarks>
internal static class CurrentPeriods
{
    /// <summary>The stored header with the ranges that have ended, as in <c>41-45 60-60</c>. No client sees it.</summary>
    public const string Header = "current";

    /// <summary>The most ranges of a version. The oldest are dropped.</summary>
    public const int MaxCount = 64;

    /// <summary>Returns a version with the range of its name, whose record was created at one revision and last changed at another.</summary>
    public static StoreFileInfo Add(StoreFileInfo version, Revision created, Revision modified)
    {
        var range = FormattableString.Invariant($"{Math.Max(created.Value, version.Version.Number.Revision.Value)}-{modified.Value}");
        return version with { Attributes = version.Attributes.WithHeader(Header, string.Join(' ', RangesOf(version).Append(range).TakeLast(MaxCount))) };
    }

    /// <summary>Returns the attributes of a version as a new file takes them over.</summary>
    public static ProtocolAttributes Clear(ProtocolAttributes attributes) =>
        attributes.Headers.ContainsKey(Header) ? attributes.WithHeader(Header, value: null) : attributes;

    public static bool Contain(StoreFileInfo version, Revision revision) => RangesOf(version).Any(range => range.Split('-') is [var first, var last]
        && ulong.Parse(first, CultureInfo.InvariantCulture) <= revision.Value && revision.Value <= ulong.Parse(last, CultureInfo.InvariantCulture));

    private static string[] RangesOf(StoreFileInfo version) => version.Attributes.Headers.GetValueOrDefault(Header)?.Split(' ') ?? [];
}
