namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Answers as texts, to be compared: records in them are equal where their contents are.</summary>
internal static class AnswerText
{
    public static string Of(WriteResult? answer) => answer is null ? string.Empty :
        $"{answer.Status} {answer.Revision} {answer.FailedGuard} {answer.FailedStep} {answer.Succeeded} {string.Join(',', answer.Operations)} " +
        $"{string.Join(';', answer.Steps.Select(Of))}";

    public static string Of(StepResult step) => $"{step.Number} {step.HasMore} {step.IsCompacted} " + string.Join(' ', step.Records.Select(record =>
        $"{record.Key}@{record.CreateRevision}.{record.ModifyRevision}.{record.Version}={Convert.ToHexString(record.Value.Span)}"));
}
