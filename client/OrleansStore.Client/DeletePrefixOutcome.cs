namespace OrleansStore.Client;

/// <summary>The result of a deletion by prefix.</summary>
/// <param name="Count">
/// The number of records removed, or counted with <see cref="DeletePrefixOptions.IsDryRun"/>. If the expected count did not match, nothing was removed and this
/// is the actual count.
/// </param>
/// <param name="IsAsExpected">Whether the count matched <see cref="DeletePrefixOptions.ExpectedCount"/>; true if that option is not set.</param>
public readonly record struct DeletePrefixOutcome(long Count, bool IsAsExpected);
