using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Files;

/// <summary>Turns the failure of a file request into a value, because exceptions lose their type when they cross a process boundary.</summary>
internal static class FileAnswers
{
    public static RouterAnswer<T> Of<T>(StoreException failure)
        where T : class => failure switch
        {
            // A failure of the process itself says nothing about the outcome of the request.
            { Code: ErrorCode.OutcomeUnknown or >= ErrorCode.StorageFailed } => new() { TransientError = ErrorCode.OutcomeUnknown, Detail = failure.Message },
            { IsTransient: true } => new() { TransientError = failure.Code, Detail = failure.Message },
            _ => new() { Refusal = failure.Code, Detail = failure.Message },
        };
}
