namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>One request of the table of costs.</summary>
/// <param name="Name">Its name in the manual.</param>
/// <param name="Requests">The request types that it covers, without the suffix and separated by spaces.</param>
/// <param name="Alone">The most round trips that a single caller needs, as the median of the datacenters.</param>
/// <param name="Crowd">The most round trips that the median of 24 callers needs.</param>
/// <param name="Run">Prepares the request of one caller, and makes it after <see cref="Caller.StartAsync"/>.</param>
internal sealed record CostRow(string Name, string Requests, double Alone, double Crowd, Func<Caller, Task> Run)
{
    /// <summary>Writes data that all callers of this row and of later rows share.</summary>
    public Func<Caller, Task>? Prepare { get; init; }

    /// <summary>Whether 24 callers take so much processor time that they run only with the long tests.</summary>
    public bool IsHeavy { get; init; }
}
