namespace OrleansStore.Buckets.Tests.Ordered;

/// <summary>Prints results in full, so that tests compare values by content and failures are readable.</summary>
internal static class OrderedText
{
    public static string Of(WriteResult result) =>
        $"{result.Status} at {result.Revision} changed={result.Ordered!.HasChanged} lacks={result.Ordered.LacksRecords} {Of(result.Ordered.Steps)}";

    public static string Of(StoreRecord record) =>
        $"{record.Key}={record.GetText()}({record.ValueBytes} {record.ContentType}) c{record.CreateRevision} m{record.ModifyRevision} v{record.Version} "
        + $"{record.Owner} f{record.WideFlags:x} l{record.LockIndex} {record.ExpiresAt}";

    private static string Of(IEnumerable<OrderedStepResult> steps) => string.Concat(steps.Select(static step =>
        $"\n{step.Outcome} {step.Count} more={step.HasMore} sees={step.SeesChanges} [{string.Join(", ", step.Records.Select(Of))}] {{{Of(step.Steps)}}}"));
}
