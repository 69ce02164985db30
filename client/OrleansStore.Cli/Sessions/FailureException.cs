namespace OrleansStore.Cli.Sessions;

/// <summary>A failure that is already fully described. It is reported without further diagnosis.</summary>
internal sealed class FailureException(Failure failure) : Exception(failure.Message)
{
    /// <summary>Creates a failure with the name and the exit code of a store error.</summary>
    public FailureException(ErrorCode code, string message, string? hint = null)
        : this(new Failure(Failures.ExitOf(code), Failures.NameOf(code), message, hint))
    {
    }

    public Failure Failure => failure;
}
