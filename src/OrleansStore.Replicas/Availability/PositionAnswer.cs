namespace OrleansStore.Service.Availability;

/// <summary>The result of a position query to one datacenter.</summary>
/// <param name="Report">The response; null if there is none.</param>
internal readonly record struct PositionAnswer(PositionReport? Report);
