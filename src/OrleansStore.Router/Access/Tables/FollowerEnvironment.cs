using OrleansStore.Service.Work;

namespace OrleansStore.Service.Access.Tables;

/// <summary>The environment in which the table is refreshed.</summary>
/// <param name="Scheduler">Runs the refreshes; null to start them in the callback of the timer.</param>
/// <param name="Supervisor">Receives the results of refreshes.</param>
internal sealed record FollowerEnvironment(TaskScheduler? Scheduler, Supervisor Supervisor);
