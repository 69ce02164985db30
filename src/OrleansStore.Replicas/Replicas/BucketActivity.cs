namespace OrleansStore.Service.Replicas;

/// <summary>Counts the loaded and awake replicas of one silo.</summary>
/// <param name="InMemory">How many replicas are in memory.</param>
/// <param name="Awake">How many of them are awake; the others hibernate.</param>
public readonly record struct BucketActivity(int InMemory, int Awake);
