using System.Collections.Immutable;

namespace OrleansStore.Discovery.Model;

/// <summary>A service with all its instances, ordered by node and id. There is at least one.</summary>
internal sealed record ServiceSummary(string Name, ImmutableArray<ServiceEntry> Entries);
