using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>The reads that spare the apply of a command the wait for storage.</summary>
/// <param name="Read">Performs them on any thread; null if the command seems to need none.</param>
/// <param name="Count">Their number, or null if it is not known.</param>
/// <param name="Lookups">Has the previous records of the command once <paramref name="Read"/> has ended; null if only the cache has them.</param>
internal readonly record struct ReadPlan(Action? Read, int? Count = null, KeyLookups<ByKey>? Lookups = null);
