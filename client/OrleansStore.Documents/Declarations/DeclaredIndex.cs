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

    /// <summary>Returns the definition to declare, given the stored one; null if there is none.</summary>
    /// <remarks>No default matters if the stored index requires a member, because then no document in it omits that.</remarks>
    public IndexDefinition Against(IndexDefinition? stored, bool hasUpgrades) => stored is null ? hasUpgrades ? Strict : Definition
        : !stored.HasMembersOf(Definition) ? Definition
        : Definition with
        {
            Members = [.. Definition.Members.Zip(stored.Members, static (own, other) =>
                other.IsRequired && other.Levels >= own.Levels ? other with { IgnoresCase = own.IgnoresCase } : own)],
        };
}
