using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>The kind of value of a member. The names are stored.</summary>
internal enum ValueKind
{
    Text = 1,
    Number = 2,
    Boolean = 3,
    Time = 4,
    Duration = 5,
    Guid = 6,
}

/// <summary>A member of documents. Its path has the JSON names from the document down to the value, and <c>[]</c> for each element of an array.</summary>
internal sealed record IndexMember(ImmutableArray<string> Path, ValueKind Kind)
{
    public const string Elements = "[]";

    /// <summary>The value that counts if an object omits the last name of the path; null for none.</summary>
    public JsonElement? Default { get; init; }

    /// <summary>Whether a document is refused if an object omits the last name of the path.</summary>
    public bool IsRequired { get; init; }

    /// <summary>To how many of the last names of the path those two rules apply. With 2, they also apply if the enclosing object is omitted.</summary>
    public int Levels { get; init; } = 1;

    /// <summary>Whether this member ignores case even if its index does not, as the names of an enum do.</summary>
    public bool IgnoresCase { get; init; }

    /// <summary>Whether it has a default, is required or ignores case.</summary>
    public bool HasRules => Default is not null || IsRequired || IgnoresCase;

    public override string ToString() => string.Join('.', Path).Replace("." + Elements, Elements, StringComparison.Ordinal);
}

/// <summary>An index as a schema declares it.</summary>
/// <param name="Name">The name.</param>
/// <param name="Members">The members, in the order in which they sort.</param>
/// <param name="IsUnique">Whether two documents may not have the same values.</param>
/// <param name="IgnoresCase">Whether texts that differ only in case are the same.</param>
internal sealed record IndexDefinition(string Name, ImmutableArray<IndexMember> Members, bool IsUnique, bool IgnoresCase)
{
    /// <summary>Counts the builds that were asked for. Raising it in the schema starts another.</summary>
    public int Generation { get; init; } = 1;

    /// <summary>Whether the index was dropped. Its name stays reserved, so that an older program does not create it again.</summary>
    public bool IsDropped { get; init; }

    public bool HasArray => Members.Any(static member => member.Path.Contains(IndexMember.Elements));

    public string Describe() => $"{(IsUnique ? "unique " : "")}({string.Join(", ", Members.Select(Describe))}){(IgnoresCase ? " ignoring case" : "")}";

    /// <summary>Returns this index with the rules that a declaration adds to members without any; null if the declaration contradicts it.</summary>
    /// <remarks>The result is this instance if the declaration adds nothing. Paths are compared as documents are read, without regard to case.</remarks>
    public IndexDefinition? Refine(IndexDefinition declared)
    {
        if ((IsUnique, IgnoresCase, Members.Length) != (declared.IsUnique, declared.IgnoresCase, declared.Members.Length)
            || Members.Zip(declared.Members, Contradict).Contains(true))
        {
            return null;
        }

        ImmutableArray<IndexMember> members =
            [.. Members.Zip(declared.Members, static (own, other) => !own.HasRules && other.HasRules ? other with { Path = own.Path } : own)];
        return IsDropped || members.SequenceEqual(Members) ? this : this with { Members = members };
    }

    private static string Describe(IndexMember member) => $"{member}: {member.Kind}{DescribeRules(member)}";

    private static string DescribeRules(IndexMember member) => (member.IgnoresCase ? " ignoring case" : "") + (member.IsRequired ? " required" : "")
        + (member.Default is { } value ? $" default {value.GetRawText()}" : "");

    private static bool Contradict(IndexMember own, IndexMember other) =>
        own.Kind != other.Kind || !own.Path.Select(CaseFolding.Fold).SequenceEqual(other.Path.Select(CaseFolding.Fold))
        || (own.Default is { } value && other.Default is { } otherValue
            && !ValueCodec.AreEqual(value, otherValue, own.Kind, own.IgnoresCase || other.IgnoresCase));
}
