namespace OrleansStore.Orleans.Records;

/// <summary>Creates the exceptions of the providers.</summary>
/// <remarks>
/// They are plain <see cref="OrleansException"/>s without an inner exception, and carry the code in their data. Orleans cannot send a
/// <see cref="StoreException"/> to a grain's caller, and that caller may not have this package to load an exception type from.
/// </remarks>
internal static class ProviderFailure
{
    private const string CodeKey = "OrleansStore.ErrorCode";

    public static OrleansException Create(ErrorCode code, string message) => new OrleansException(message).WithCode(code);

    public static TException WithCode<TException>(this TException exception, ErrorCode code)
        where TException : Exception
    {
        exception.Data[CodeKey] = (int)code;
        return exception;
    }

    public static ErrorCode? CodeOf(Exception exception) => exception.Data[CodeKey] is int code ? (ErrorCode)code : null;
}
