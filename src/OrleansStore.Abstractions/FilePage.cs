using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>One page of a list of files, in the byte order of their paths.</summary>
/// <param name="Items">The files.</param>
/// <param name="Prefixes">The subdirectories, each with the delimiter at its end. They count towards the limit of the page.</param>
/// <param name="Next">The path or prefix after which the next page begins; null after the last page.</param>
public sealed record FilePage(ImmutableArray<StoreFileInfo> Items, ImmutableArray<string> Prefixes, string? Next);
