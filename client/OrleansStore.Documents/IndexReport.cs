using System.Collections.Immutable;

namespace OrleansStore.Documents;

/// <summary>The differences that a verification found between the ready indexes and their documents, before any repair.</summary>
/// <param name="Documents">The number of documents that were checked.</param>
/// <param name="MissingEntries">Entries that are absent.</param>
/// <param name="StaleEntries">Entries whose document is gone, or has other values.</param>
/// <param name="UnusableDocuments">Documents that do not fit the type of the program. A repair cannot correct them.</param>
/// <param name="Problems">The first 100 differences.</param>
public sealed record IndexReport(long Documents, long MissingEntries, long StaleEntries, long UnusableDocuments, ImmutableArray<IndexProblem> Problems)
{
    /// <summary>Whether there was no difference.</summary>
    public bool IsConsistent => MissingEntries + StaleEntries + UnusableDocuments == 0;
}
