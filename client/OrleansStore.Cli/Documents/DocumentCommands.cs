using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Documents;

/// <summary><c>ostore document</c>: reads and changes JSON documents by their ids.</summary>
internal sealed class DocumentCommands : CommandGroup
{
    private readonly Argument<string> _collection = new("collection") { Description = "The name of the collection." };
    private readonly Argument<string> _id = new("id") { Description = "The id of the document, as plain text." };
    private readonly ValueSource _json = new();
    private readonly ReadLevelOptions _level = new();
    private readonly ConditionOptions _putCondition = new(canBeAbsent: true);
    private readonly ConditionOptions _condition = new(canBeAbsent: false);
    private readonly LifetimeOptions _lifetime = new();
    private readonly Option<ulong?> _revision = NewOption.Number<ulong>("--revision", "REVISION", "Read the document as it was at this revision.");
    private readonly Option<string?> _requestId = WriteReport.CreateIdOption();

    public DocumentCommands(CommandRunner runner)
        : base(runner, "document", "Reads and changes the JSON documents of a collection by their ids.")
    {
        Add(
            "get",
            "Prints a document.\n--output json adds its revision and expiry. Exits with 3 if the document does not exist.",
            [_collection, _id, .. _level.All, _revision],
            GetAsync,
            "ostore document get users ada",
            "ostore document get users ada --eventual --output json");
        Add(
            "put",
            "Creates or replaces a document.\nThe value is a JSON object. Exits with 4 if a condition does not hold, or if the collection refuses it.",
            [_collection, _id, .. _json.All, .. _putCondition.All, .. _lifetime.All, _requestId],
            PutAsync,
            """ostore document put users ada '{"Email":"ada@example.org"}' --if-absent""",
            "ostore document put users ada --file ada.json --if-revision 7");
        Add(
            "patch",
            "Changes members of a document.\nThe value is a JSON Merge Patch: its members replace those of the document, and null removes one. "
                + "Exits with 3 if the document does not exist.",
            [_collection, _id, .. _json.All, .. _condition.All, _requestId],
            PatchAsync,
            """ostore document patch users ada '{"Team":"blue","Nickname":null}'""");
        Add(
            "delete",
            "Deletes a document.\nExits with 3 if the document does not exist, or with 4 if a condition does not hold.",
            [_collection, _id, .. _condition.All, _requestId],
            (session, arguments, token) => WriteAsync(session, arguments, Operation.Delete(KeyOf(arguments)).ById(), _condition.Read(arguments), token),
            "ostore document delete users ada --if-revision 7");
    }

    private async Task<ExitCode> GetAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var key = KeyOf(arguments);
        var options = _level.Read(arguments) with { Revision = RevisionOption.Read(arguments, _revision) };
        var item = await session.Store.GetAsync(key, options, cancellationToken)
            ?? (DocumentIds.TwinOf(key) is { } literal ? await session.Store.GetAsync(literal, options, cancellationToken) : null)
            ?? throw new FailureException(ErrorCode.NotFound, $"There is no {DocumentStepJson.Describe(key)}.");
        if (!session.IsJson)
        {
            await GetCommand.WriteValueAsync(session, item.Value, cancellationToken);
            return ExitCode.Ok;
        }

        using var document = DocumentJson.TryParse(item.Value)
            ?? throw new FailureException(ErrorCode.InvalidDocument, $"The {DocumentStepJson.Describe(key)} is not a JSON object.");
        var output = ItemOutput.Of(item, withValue: false);
        session.WriteJson(json =>
        {
            json.WriteString("id", arguments.GetRequiredValue(_id));
            json.WriteNumber("revision", item.Revision.Value);
            json.WritePropertyName("document");
            json.WriteRawValue(JsonSpacing.Remove(Utf8Text.WithoutMark(item.Value.Span)), skipInputValidation: true);
            TransactionWriter.WriteIfAny(json, "expires"u8, output.Expires);
            TransactionWriter.WriteIfAny(json, "lease"u8, output.Lease);
            TransactionWriter.WriteIfAny(json, "position"u8, FreshnessOptions.TokenOf(options.Seen!));
        });
        return ExitCode.Ok;
    }

    private async Task<ExitCode> PutAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (key, condition) = (KeyOf(arguments), _putCondition.Read(arguments));
        var json = await _json.ReadTextAsync(session, arguments, cancellationToken);
        var expiry = _lifetime.ReadTimeToLive(arguments) is { } timeToLive ? Expiry.After(timeToLive) : Expiry.Never;
        var put = Operation.Put(key, json, DocumentStepJson.ContentType, expiry, _lifetime.ReadLease(arguments)?.Owner);
        return await WriteAsync(session, arguments, put.ById(), condition, cancellationToken);
    }

    private async Task<ExitCode> PatchAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (key, condition) = (KeyOf(arguments), _condition.Read(arguments));
        var json = await _json.ReadTextAsync(session, arguments, cancellationToken);
        return await WriteAsync(session, arguments, Operation.Patch(key, json), condition, cancellationToken);
    }

    private async Task<ExitCode> WriteAsync(CliSession session, ParseResult arguments, Operation step, WriteCondition condition, CancellationToken token)
    {
        var subject = DocumentStepJson.Describe(step.Key);
        var report = new WriteReport(session, step.Key, arguments.GetValue(_requestId));
        var write = new Transaction([.. condition.ToGuards(step.Key).Select(static guard => guard.ById())], [step], StoreLimits.MaxValueBytes);
        var outcome = await report.RunAsync(options => session.Store.CommitAsync(write, options, token), token);
        var verb = step.IsDeletion ? "deleted" : step.Role == StepRole.Patch ? "patched" : "replaced";
        return outcome?.Match(
            applied => applied.Operations is [OperationOutcome.Missing] ? report.NotFound(applied, subject)
                : report.Changed(applied, applied.Operations is [OperationOutcome.Created] ? "created" : verb, $"the {subject}"),
            failed => report.PreconditionFailed(failed, $"The condition on the {subject} does not hold.")) ?? report.Unknown();
    }

    private StoreKey KeyOf(ParseResult arguments) =>
        DocumentIds.KeyOf(CollectionName.Encode(arguments.GetRequiredValue(_collection)), arguments.GetRequiredValue(_id));
}
