namespace OrleansStore.TestKit.Invariants;

/// <summary>One change of one key.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Content">A hash of the change's kind, key, record and time.</param>
public readonly record struct ChangeContent(Revision Revision, ulong Content);
