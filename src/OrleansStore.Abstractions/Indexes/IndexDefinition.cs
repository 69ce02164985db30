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

    /// <summary>Whether names match only in their exact case. Otherwise one in another case counts if the exact one is absent.</summary>
    /// <remarks>It needs feature level 10.</remarks>
    public bool HasExactCase { get; init; }

    public bool HasArray => Members.Any(static member => member.Path.Contains(IndexMember.Elements));

    public string Describe() => $"{(IsUnique ? "unique " : "")}({string.Join(", ", Members.Select(Describe))}){(IgnoresCase ? " ignoring case" : "")}"
        + (HasExactCase ? " with names in exact case" : "");

    /// <summary>Whether a declaration gives every document the same entries as this index does.</summary>
    public bool IsSameAs(IndexDefinition declared) => HasMembersOf(declared) && !Members.Zip(declared.Members, HaveSameRules).Contains(false);

    /// <summary>Whether a declaration differs from this index at most in the rules of its members.</summary>
    public bool HasMembersOf(IndexDefinition declared) =>
        (IsUnique, IgnoresCase, HasExactCase, Members.Length) == (declared.IsUnique, declared.IgnoresCase, declared.HasExactCase, declared.Members.Length)
        && Members.Zip(declared.Members).All(pair => pair.First.Kind == pair.Second.Kind && NamesOf(pair.First).SequenceEqual(NamesOf(pair.Second)));

    private static string Describe(IndexMember member) => $"{member}: {member.Kind}{DescribeRules(member)}";

    private static string DescribeRules(IndexMember member) => (member.IgnoresCase ? " ignoring case" : "") + (member.IsRequired ? " required" : "")
        + (member.Default is { } value ? $" default {value.GetRawText()}" : "") + (member.Levels > 1 ? $" at {member.Levels} levels" : "");

    private IEnumerable<string> NamesOf(IndexMember member) => HasExactCase ? member.Path : member.Path.Select(CaseFolding.Fold);

    private bool HaveSameRules(IndexMember own, IndexMember other)
    {
        var ignoresCase = own.Kind == ValueKind.Text && (IgnoresCase || own.IgnoresCase);
        return ignoresCase == (own.Kind == ValueKind.Text && (IgnoresCase || other.IgnoresCase))
            && own.IsRequired == other.IsRequired
            && ValueCodec.AreEqual(own.Default ?? default, other.Default ?? default, own.Kind, ignoresCase)
            && (own is { IsRequired: false, Default: null } || Math.Min(own.Levels, own.Path.Length) == Math.Min(other.Levels, own.Path.Length));
    }
}
