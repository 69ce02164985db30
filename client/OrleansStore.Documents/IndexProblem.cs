namespace OrleansStore.Documents;

/// <summary>A document that does not agree with an index.</summary>
/// <param name="Index">The name of the index; empty if the document does not fit the type of the program.</param>
/// <param name="DocumentId">The id of the document.</param>
/// <param name="Message">A description of the problem. It contains no values of the document.</param>
public sealed record IndexProblem(string Index, string DocumentId, string Message)
{
    /// <inheritdoc/>
    public override string ToString() => $"The document '{DocumentId}' does not fit {(Index.Length == 0 ? "its type" : $"the index '{Index}'")}. {Message}";
}
