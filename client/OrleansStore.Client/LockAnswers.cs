namespace OrleansStore.Client;

/// <summary>Texts and checks that the HTTP and Orleans clients share.</summary>
internal static class LockAnswers
{
    /// <summary>Creates the exception for a lock request with an unknown outcome. The caller may retry, because an orphaned queue entry expires.</summary>
    public static StoreException Unknown(WriteOutcome outcome) => new(
        ErrorCode.Unavailable, "The store did not answer in time. A lock that was taken all the same ends after its time to live.", isTransient: true,
        (outcome as WriteOutcome.Unknown)?.Cause);
}
