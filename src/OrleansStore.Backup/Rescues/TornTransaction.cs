namespace OrleansStore.Backup.Rescues;

/// <summary>A committed transaction of which a rescue saves only a part.</summary>
/// <param name="Time">When it began.</param>
/// <param name="Missing">The participants whose sources may lack it.</param>
internal sealed record TornTransaction(WallTime Time, IReadOnlyList<SurvivingBucket> Missing);
