using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore watch</c></summary>
internal sealed class WatchCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly Option<string?> _prefix = NewOption.Text(
        "--prefix", "KEY", "Watch all keys with this prefix, percent-encoded. An empty prefix matches every key.", "-p");

    private readonly Option<bool> _initial = NewOption.Flag("--initial", "Print the existing records first.");
    private readonly Option<bool> _previous = NewOption.Flag("--previous", "Also print the record as it was before each change.");
    private readonly Option<string?> _from = NewOption.Text("--from", "TOKEN", "Resume an earlier watch after the event with this \"token\" in its JSON.");
    private readonly Option<ulong?> _revision = NewOption.Number<ulong>(
        "--revision", "REVISION", "Start with the changes of this revision. The keys must share a {partition key}, or the keyspace must have one bucket.");

    private readonly Option<int?> _count = CountOption.CreateOptional("--count", "Stop after this many changes. Default: no limit.", 1, int.MaxValue);

    public WatchCommand(CommandRunner runner)
        : base(
            runner,
            "watch",
            "Prints the changes to a key or a key prefix as they happen.\nIf a datacenter fails, the watch continues through another one.",
            "ostore watch greeting",
            "ostore watch --prefix orders/ --initial",
            "ostore watch --prefix orders/ --output json",
            "ostore watch --prefix '{cart-7}/' --revision 42",
            "ostore watch greeting --count 1")
    {
        _key = new KeyArgument(this, isOptional: true);
        this.AddAll(_prefix, _initial, _previous, _from, _revision, _count);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var first = RevisionOption.Read(arguments, _revision);
        if (first is not null)
        {
            arguments.Refuse("with --revision, which already says where the watch starts", _initial, _from);
        }

        var request = ReadRange(arguments) with
        {
            FromRevision = first ?? Revision.None,
            Initial = arguments.GetValue(_initial),
            IncludePrevious = arguments.GetValue(_previous),
            From = arguments.GetValue(_from)
        };
        var left = arguments.GetValue(_count) ?? int.MaxValue;
        var isInterrupted = false;
        await foreach (var received in session.Store.WatchAsync(request with { ReportOutages = true }, cancellationToken))
        {
            if (received.Kind == WatchEventKind.Unavailable)
            {
                session.Notify($"{received.Detail} Still trying; changes are delayed until then.");
                isInterrupted = true;
                continue;
            }

            if (isInterrupted)
            {
                session.Notify("The watch has resumed.");
                isInterrupted = false;
            }

            var changes = received.Changes?.Changes ?? [];
            session.WriteResult(ToOutput(received), RecordJson.Default.WatchOutput, changes.Select(change => Describe(received.Changes!, change)));
            left -= changes.Length;

            // Flush each event, because the reader of the output may be waiting for it.
            session.Flush();
            if (left <= 0)
            {
                return ExitCode.Ok;
            }
        }

        return ExitCode.Ok;
    }

    private WatchRequest ReadRange(ParseResult arguments) => arguments.GetValue(_prefix) is { } prefix
        ? WatchRequest.ForRange(NamespaceId.Default, _key.ReadPrefix(arguments, prefix))
        : WatchRequest.ForKey(_key.Read(arguments));

    private static string Describe(RevisionChanges changes, RecordChange change) =>
        $"{changes.Time}  {NameOf(change.Kind),-6}  {change.Revision.Value,10}  {KeyText.Show(change.Key)}"
        + (change.Record is { } record ? $"  {TerminalText.Preview(record.Value.Span)}" : "")
        + (change.Previous is { } previous ? $"  (was {TerminalText.Preview(previous.Value.Span)})" : "");

    private static string NameOf(RecordChangeKind kind) => kind switch
    {
        RecordChangeKind.Put => "put",
        RecordChangeKind.Delete => "delete",
        _ => "expire",
    };

    private static WatchOutput ToOutput(WatchEvent received) => new(
        received.Kind.ToString().ToLowerInvariant(),
        received.Token,
        received.Changes is null ? null : received.Bucket.Packed,
        received.Changes?.Revision.Value,
        received.Changes?.Time.ToString(),
        received.Changes?.Changes.Select(ToOutput));

    private static ChangeOutput ToOutput(RecordChange change) => ToOutput(change.Revision, change.Record) with
    {
        Type = NameOf(change.Kind),
        Key = KeyText.Encode(change.Key),
        Previous = change.Previous is { } previous ? ToOutput(previous.ModifyRevision, previous) : null,
    };

    private static ChangeOutput ToOutput(Revision revision, StoreRecord? record) => new(
        Type: null,
        Key: null,
        revision.Value,
        record?.CreateRevision.Value ?? 0,
        record?.Version ?? 0,
        record?.Value,
        record?.ContentType,
        record?.ExpiresAt?.ToString(),
        record?.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id).ToString() : null);
}
