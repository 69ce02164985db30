using System.Collections.Immutable;

namespace OrleansStore.Contract;

/// <summary>A transaction and the positions of its guards in the request.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="GuardPlaces">
/// For each guard the index of the element of <c>guards</c> or <c>if</c> that it comes from.
/// For the condition of a step, it is the number of those elements plus the index of the step.
/// </param>
/// <param name="HasOperations">Whether the response has <c>operations</c>. This is the case if the request uses only features of the first release.</param>
/// <param name="HasResults">
/// Whether the response has <c>succeeded</c> and <c>results</c>. This is the case if the request is not in the format of the first release.
/// </param>
internal sealed record ParsedTransaction(Transaction Transaction, ImmutableArray<int> GuardPlaces, bool HasOperations, bool HasResults);
