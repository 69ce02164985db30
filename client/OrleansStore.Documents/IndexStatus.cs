using System.Collections.Immutable;
using OrleansStore.Documents.Indexes;

namespace OrleansStore.Documents;

/// <summary>The state of a stored index.</summary>
/// <param name="Name">The name.</param>
/// <param name="State">Whether it can be used.</param>
/// <param name="Problems">Up to 20 of the documents that made its build fail.</param>
public sealed record IndexStatus(string Name, IndexState State, ImmutableArray<IndexProblem> Problems)
{
    internal static IndexStatus Of(IndexDefinition index) => new(index.Name, index.State, index.Problems);
}
