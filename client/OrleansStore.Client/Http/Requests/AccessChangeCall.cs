namespace OrleansStore.Client.Http.Requests;

/// <summary>A change of users, roles or credentials. It has no request id, so a retry may be refused only because an earlier attempt was applied.</summary>
internal class AccessChangeCall<TResult>(JsonRequest request, AnswerReader<TResult> read) : AdministrativeCall<TResult>(request, read)
{
    public override bool PrefersLongAttempts => true;

    public override TResult GiveUp(bool mayBeUnderWay, StoreException fault) => throw (mayBeUnderWay
        ? new StoreException(
            ErrorCode.OutcomeUnknown,
            $"The change may or may not have been applied; list the users, roles or credentials to find out. The last attempt failed with: {fault.Message}",
            innerException: fault)
        : fault);
}
