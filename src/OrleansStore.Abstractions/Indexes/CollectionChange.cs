using System.Collections.Immutable;

namespace OrleansStore.Indexes;

/// <summary>A change of a collection's schema. Repeating it changes nothing, except that <see cref="Rebuild"/> starts another build.</summary>
internal sealed record CollectionChange
{
    /// <summary>Whether the collection is created if it does not exist. Otherwise that is the error <see cref="ErrorCode.NotFound"/>.</summary>
    public bool Creates { get; init; }

    /// <summary>Indexes to add unless they exist. One that contradicts a stored index is the error <see cref="ErrorCode.PreconditionFailed"/>.</summary>
    public ImmutableArray<IndexDefinition> Declare { get; init; } = [];

    /// <summary>The index to build again, whatever its state; null for none.</summary>
    public string? Rebuild { get; init; }

    /// <summary>The index to drop; null for none.</summary>
    public string? Drop { get; init; }

    /// <summary>The lowest version of a document that writes may have from now on. It never falls.</summary>
    public int MinVersion { get; init; }
}
