namespace OrleansStore.Cli.GrainState;

/// <summary>The grain state that an import copies.</summary>
/// <param name="ConnectionString">The PostgreSQL database of Orleans' ADO.NET provider.</param>
/// <param name="Provider">The name of the storage provider that will read the state.</param>
/// <param name="Service">The only service id to import; null for all.</param>
internal sealed record AdoNetSource(string ConnectionString, string Provider, string? Service);
