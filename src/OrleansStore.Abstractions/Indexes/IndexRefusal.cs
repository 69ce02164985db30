namespace OrleansStore.Indexes;

/// <summary>The details of <see cref="WriteStatus.DuplicateValue"/> and <see cref="WriteStatus.InvalidDocument"/>.</summary>
/// <param name="Document">The key of the document or schema that was refused.</param>
/// <param name="Index">The name of the index; empty if the reason concerns none.</param>
/// <param name="Reason">A sentence that says why an invalid document is invalid, without its values; empty for a duplicate.</param>
/// <param name="Holder">The key of the document that has the value; null if the caller may not read it, and for an invalid document.</param>
internal sealed record IndexRefusal(StoreKey Document, string Index, string Reason, StoreKey? Holder = null)
{
    /// <summary>Describes a refused write for its caller. The repetition of a transaction with two branches may lack the details.</summary>
    public static string Describe(WriteResult result) => result.Refusal switch
    {
        null when result.Status == WriteStatus.DuplicateValue => "A document would have the same value as another in a unique index.",
        null => "A document does not fit its collection.",
        { Reason: "", Holder: var holder } duplicate =>
            $"'{duplicate.Document}' would have the same value as {(holder is null ? "another document" : $"'{holder}'")} "
            + $"in the unique index '{duplicate.Index}'.",
        { Index: "" } invalid => $"'{invalid.Document}' does not fit its collection. {invalid.Reason}",
        var invalid => $"'{invalid.Document}' does not fit the index '{invalid.Index}'. {invalid.Reason}",
    } + " Nothing was changed.";
}
