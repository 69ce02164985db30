namespace OrleansStore.Verification.Linearizability;

/// <summary>A guard, with its key and value as numbers.</summary>
/// <param name="Kind">The kind of guard.</param>
/// <param name="Key">The key's number in its component.</param>
/// <param name="Value">The number of the required value; 0 if the guard has no value.</param>
/// <param name="Revisions">The listed revisions; empty if the guard has none.</param>
internal readonly record struct Condition(GuardKind Kind, int Key, int Value, ulong[] Revisions);
