using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans;

/// <summary>Inspects the exceptions of the providers.</summary>
public static class ProviderExceptionExtensions
{
    /// <summary>Returns the store's code for a failure of a provider. It also works on an exception that came from another silo.</summary>
    /// <param name="exception">Any exception. Its inner exceptions are searched too.</param>
    /// <returns>
    /// The code, or null if no provider of this package reported one. After <see cref="ErrorCode.OutcomeUnknown"/>, the write may or may not take effect.
    /// </returns>
    public static ErrorCode? GetStoreErrorCode(this Exception exception)
    {
        ArgumentNullException.ThrowIfNull(exception);
        return ProviderFailure.CodeOf(exception) ?? exception.InnerException?.GetStoreErrorCode();
    }
}
