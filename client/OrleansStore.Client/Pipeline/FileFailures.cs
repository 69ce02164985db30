namespace OrleansStore.Client.Pipeline;

/// <summary>Decides how a change of a file ends if no attempt has succeeded.</summary>
internal static class FileFailures
{
    /// <summary>Returns the exception for the caller.</summary>
    /// <remarks>
    /// A refusal applies only to the attempt that received it. An earlier attempt without a response may still be under way, so the outcome is unknown.
    /// The exceptions are the refusals that the store records under the idempotency key, because those apply to all attempts.
    /// </remarks>
    /// <param name="options">The options of the change.</param>
    /// <param name="mayBeUnderWay">Whether an attempt has an unknown outcome.</param>
    /// <param name="fault">The failure of the last attempt.</param>
    public static StoreException OfChange(FileChangeOptions options, bool mayBeUnderWay, StoreException fault) =>
        fault.Code != ErrorCode.OutcomeUnknown && (!mayBeUnderWay || IsFinal(fault.Code)) ? fault : new StoreException(
            ErrorCode.OutcomeUnknown,
            options.IdempotencyKey is { } key
                ? $"The change of the file may or may not take effect. Repeat it with the idempotency key '{key}' to find out. {fault.Message}"
                : $"The change may or may not take effect. It is safe to repeat. {fault.Message}",
            innerException: fault);

    private static bool IsFinal(ErrorCode code) => code is ErrorCode.IdempotencyMismatch or ErrorCode.LockLost or ErrorCode.LeaseEnded
        or ErrorCode.PreconditionFailed or ErrorCode.NotFound or ErrorCode.FileChanged or ErrorCode.UploadNotFound or ErrorCode.InvalidPart
        or ErrorCode.Compacted;
}
