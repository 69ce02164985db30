using System.Collections.Immutable;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Declarations;

/// <summary>An index as the program declares it.</summary>
internal sealed record DeclaredIndex(IndexDefinition Definition, ImmutableArray<DeclaredMember> Members)
{
    /// <summary>The definition of a new index in a program that has upgrades. They may give an omitted member any value, so no default is safe.</summary>
    public IndexDefinition Strict => Definition with
    {
        Members = [.. Definition.Members.Select(static member => member with { Default = null, IsRequired = true, Levels = member.Path.Length })],
    };
}
