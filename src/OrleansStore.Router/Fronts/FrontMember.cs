namespace OrleansStore.Service.Fronts;

/// <summary>A datacenter, as the clients of a front see it.</summary>
/// <param name="Id">Its number, which never changes.</param>
/// <param name="Name">Its name.</param>
/// <param name="Address">The scheme, host and port of its front; null if it has announced none.</param>
internal sealed record FrontMember(DatacenterId Id, string Name, string? Address);
