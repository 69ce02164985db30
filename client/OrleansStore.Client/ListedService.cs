namespace OrleansStore.Client;

/// <summary>A service, and the number of its instances with each status.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Passing">The instances whose checks all pass.</param>
/// <param name="Warning">The instances with a warning.</param>
/// <param name="Critical">The instances that must get no requests.</param>
public sealed record ListedService(string Name, int Passing, int Warning, int Critical);
