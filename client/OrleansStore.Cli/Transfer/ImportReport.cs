using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reports the records that an import wrote and left out, and how to continue after a failure.</summary>
internal sealed class ImportReport(CliSession session, ImportTally tally, ImportSource input, ImportTargets targets)
{
    private string Format => ChoiceOf<ImportFormat>.WordOf(input.Format);

    /// <summary>Writes the result to standard output, and everything that was left out to standard error.</summary>
    public void Write()
    {
        foreach (var message in FindMessages())
        {
            session.Notify($"ostore: {message}");
        }

        var result = new ImportOutput(
            tally.IsComplete && tally[ImportOutcome.Refused] == 0 ? "complete" : "incomplete", Format, tally.Records,
            tally[ImportOutcome.Written], tally[ImportOutcome.Existing], tally[ImportOutcome.Skipped],
            tally[ImportOutcome.NotSelected], tally[ImportOutcome.Expired], tally[ImportOutcome.LeaseEnded],
            tally.ValueBytes, tally.DoneLines, targets.Keyspaces.Created, targets.AdvancedTo?.Value, tally.Failure?.Line, tally[ImportOutcome.Refused],
            tally[ImportOutcome.BelongsToQueue]);
        session.WriteResult(
            result,
            TransferJson.Default.ImportOutput,
            $"imported {tally[ImportOutcome.Written]} records with {tally.ValueBytes} bytes of values"
            + (tally[ImportOutcome.Existing] > 0 ? $"; {tally[ImportOutcome.Existing]} were there already" : "")
            + (tally[ImportOutcome.Skipped] > 0 ? $"; {tally[ImportOutcome.Skipped]} skipped" : "")
            + (targets.Keyspaces.Created.Any() ? $"; created the keyspaces {string.Join(", ", targets.Keyspaces.Created)}" : "")
            + (targets.AdvancedTo is { } revision ? $"; revisions continue from {revision}" : "")
            + $"; read as {Format}{(input.Encoding is { } encoding ? $" in {encoding}" : "")}");
    }

    /// <summary>Explains a failure and returns its exit code.</summary>
    public async Task<ExitCode> ExplainAsync(ImportFailure failure)
    {
        if (failure.Error is ImportFileException)
        {
            session.Notify($"ostore: {failure.Error.Message}");
            session.Notify(tally[ImportOutcome.Written] is > 0 and var written ? $"{written} records were imported before that." : "No record was imported.");
            return ExitCode.Failed;
        }

        var explained = failure.Error switch
        {
            StoreException error => await Failures.ExplainAsync(error, session),
            OperationCanceledException => new Failure(ExitCode.Failed, "cancelled", "Cancelled."),
            FormatException error => new Failure(
                ExitCode.Failed, "bad-line", $"The record is invalid: {error.Message.TrimEnd('.')}.", failure.Line == 1 ? ImportSource.Formats : null),
            var error => new Failure(ExitCode.Failed, "bad-line", error.Message),
        };
        session.Notify(
            $"ostore: The import stopped at {input.Unit} {failure.Line}{(failure.Key is { } key ? $", {KeyText.Show(key)}" : "")}: {explained.Message}");
        if (explained.Hint is not null)
        {
            session.Notify(explained.Hint);
        }

        session.Notify($"The first {tally.DoneLines} {input.Unit}s are done, and some later ones may be. {AdviceFor(failure)}");
        return explained.Exit;
    }

    private string AdviceFor(ImportFailure failure) =>
        failure is { IsRecordAtFault: true, Error: FormatException } && input is { IsLines: true, HasValidPart: false }
            ? $"Correct or remove line {failure.Line}, and import the file again."
        : failure.IsRecordAtFault && tally.DoneLines == failure.Line - 1
            ? $"Correct {input.Unit} {failure.Line} and import the file again, or leave it out: use the same options and --skip {failure.Line}."
        : failure is { IsRecordAtFault: false, Error: FormatException } ? "The rest of the file cannot be read. Correct the file or export it again."
        : $"To continue, use the same options and --skip {tally.DoneLines}.";

    private IEnumerable<string> FindMessages()
    {
        if (tally is { Records: 0, Failure: null })
        {
            yield return "The file holds no records.";
        }

        if (tally[ImportOutcome.NotSelected] is > 0 and var others)
        {
            yield return $"Left out {others} records of {string.Join(", ", targets.NotSelected)}, which --from or --keyspace did not select.";
        }

        if (tally[ImportOutcome.Expired] is > 0 and var expired)
        {
            yield return $"Left out {expired} records that have expired.";
        }

        if (tally[ImportOutcome.LeaseEnded] is > 0 and var leased)
        {
            yield return $"Left out {leased} locks and other records that cannot exist without their lease. Their owners must write them again.";
        }

        if (tally[ImportOutcome.BelongsToQueue] is > 0 and var jobs)
        {
            yield return $"Left out {jobs} records of queues, because completed jobs would run again. To import them, add --with-jobs.";
        }

        if (input.Foreign.WithFlags > 0)
        {
            yield return $"Kept the flags of {input.Foreign.WithFlags} records. A later put replaces them.";
        }

        if (input.Foreign.LeftOut is { Count: > 0 } members)
        {
            yield return $"Left out fields that this store does not have: {string.Join(", ", members.Select(left => $"{left.Key} of {left.Value} records"))}.";
        }
    }
}
