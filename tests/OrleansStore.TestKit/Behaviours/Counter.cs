namespace OrleansStore.TestKit.Behaviours;

/// <summary>A value of typed tests.</summary>
public sealed record Counter(int Count);
