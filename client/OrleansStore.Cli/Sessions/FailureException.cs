namespace OrleansStore.Cli.Sessions;

/// <summary>A failure that is already fully described. It is reported without further diagnosis.</summary>
internal sealed class FailureException(Failure failure) : Exception(failure.Message)
{
    public Failure Failure => failure;
}
