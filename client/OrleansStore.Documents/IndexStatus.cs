using System.Collections.Immutable;
using OrleansStore.Indexes;

namespace OrleansStore.Documents;

/// <summary>The state of a stored index.</summary>
/// <param name="Name">The name.</param>
/// <param name="State">Whether it can be used.</param>
/// <param name="Problems">Up to 20 of the documents that made its build fail.</param>
public sealed record IndexStatus(string Name, IndexState State, ImmutableArray<IndexProblem> Problems)
{
    internal static IndexStatus Of(IndexInfo index) => new(
        index.Definition.Name,
        (IndexState)index.Phase,
        [.. index.Problems.Select(problem => new IndexProblem(index.Definition.Name, problem.Id, problem.Message))]);
}
