namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="WriteResult"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class WriteResultConverter : IConverter<WriteResult, WriteResultSurrogate>
{
    public WriteResult ConvertFromSurrogate(in WriteResultSurrogate surrogate) =>
        new(surrogate.Status, new Revision(surrogate.Revision))
        {
            FailedGuard = surrogate.FailedGuard,
            Operations = [.. surrogate.Operations],
            DurableCopies = surrogate.DurableCopies,
            RetryAfter = surrogate.RetryAfter,
            Memory = surrogate.MemoryLimit is { } limit ? new MemoryUsage(surrogate.MemoryUsed ?? 0, limit) : null,
            ExpiresAt = surrogate.ExpiresAt,
            Succeeded = !surrogate.IsOtherwise,
            FailedStep = surrogate.FailedStep,
            Steps = surrogate.Steps is { } steps ? [.. steps] : [],
            Refusal = surrogate.Refusal is { } refusal ? new(refusal.Document, refusal.Index, refusal.Reason, refusal.Holder) : null,
        };

    public WriteResultSurrogate ConvertToSurrogate(in WriteResult value) => new()
    {
        Status = value.Status,
        Revision = value.Revision.Value,
        FailedGuard = value.FailedGuard,
        Operations = [.. value.Operations],
        DurableCopies = value.DurableCopies,
        RetryAfter = value.RetryAfter,
        MemoryUsed = value.Memory?.UsedBytes,
        MemoryLimit = value.Memory?.LimitBytes,
        ExpiresAt = value.ExpiresAt,
        IsOtherwise = !value.Succeeded,
        FailedStep = value.FailedStep,
        Steps = value.Steps.IsEmpty ? null : [.. value.Steps],
        Refusal = value.Refusal is { } refusal ? new(refusal.Document, refusal.Index, refusal.Reason, refusal.Holder) : null,
    };
}
