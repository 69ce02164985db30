using System.CommandLine;
using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore watch</c></summary>
internal sealed class WatchCommand : CliCommand
{
    private const int MaxShownBytes = 100;

    private readonly KeyArgument _key;
    private readonly Option<string?> _prefix = new("--prefix", "-p")
    {
        Description = "All keys that begin with this, percent-encoded; an empty one for all keys.",
        HelpName = "KEY"
    };
    private readonly Option<bool> _initial = new("--initial") { Description = "The records that are there first." };
    private readonly Option<bool> _previous = new("--previous") { Description = "With the record before each change." };
    private readonly Option<string?> _from = new("--from")
    {
        Description = "Go on behind this token, which an event of an earlier watch had in its JSON.",
        HelpName = "TOKEN"
    };
    private readonly Option<int?> _count = CountOption.CreateOptional("--count", "End after this many changes. Default: never.", 1, int.MaxValue);

    public WatchCommand(CommandRunner runner)
        : base(
            runner,
            "watch",
            "Shows what happens to a key, or to all keys with a prefix, as it happens, whichever datacenter dies meanwhile.",
            "ostore watch greeting",
            "ostore watch --prefix orders/ --initial",
            "ostore watch --prefix orders/ --output json",
            "ostore watch greeting --count 1")
    {
        _key = new KeyArgument(this, isOptional: true);
        Options.Add(_prefix);
        Options.Add(_initial);
        Options.Add(_previous);
        Options.Add(_from);
        Options.Add(_count);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var request = ReadRange(arguments) with
        {
            Initial = arguments.GetValue(_initial),
            IncludePrevious = arguments.GetValue(_previous),
            From = arguments.GetValue(_from)
        };
        var left = arguments.GetValue(_count) ?? int.MaxValue;
        var isInterrupted = false;
        await foreach (var told in session.Store.WatchAsync(request with { ReportOutages = true }, cancellationToken))
        {
            if (told.Kind == WatchEventKind.Unavailable)
            {
                session.Tell($"{told.Detail} Still trying; changes are delayed until then.");
                isInterrupted = true;
                continue;
            }

            if (isInterrupted)
            {
                session.Tell("The watch has resumed.");
                isInterrupted = false;
            }

            if (session.IsJson)
            {
                session.WriteJson(json => Write(json, told));
            }

            foreach (var change in told.Changes?.Changes ?? [])
            {
                if (!session.IsJson)
                {
                    session.Output.WriteLine(Describe(told.Changes!, change));
                }

                left--;
            }

            // Flush each event, because the reader of the output may be waiting for it.
            session.Flush();
            if (left <= 0)
            {
                return ExitCode.Ok;
            }
        }

        return ExitCode.Ok;
    }

    private WatchRequest ReadRange(ParseResult arguments)
    {
        if (arguments.GetValue(_prefix) is not { } prefix)
        {
            return WatchRequest.ForKey(_key.Read(arguments));
        }

        return _key.IsGiven(arguments)
            ? throw new UsageException("A key and a --prefix are given; give only one of them.")
            : WatchRequest.ForRange(NamespaceId.Default, RangeOptions.Bound(prefix, "--prefix", StoreLimits.MaxKeyBytes, _key.IsBase64(arguments)));
    }

    private static string Describe(RevisionChanges changes, RecordChange change)
    {
        var previous = change.Previous is { } before ? $"  (was {Show(before)})" : "";
        return $"{changes.Time}  {NameOf(change.Kind),-6}  {change.Revision.Value,10}  {KeyText.Show(change.Key)}{(change.Record is { } record ? "  " + Show(record) : "")}{previous}";
    }

    private static string Show(StoreRecord record)
    {
        var isCut = record.Value.Length > MaxShownBytes;
        var text = Encoding.UTF8.GetString(isCut ? record.Value.Span[..MaxShownBytes] : record.Value.Span)
            .Replace(Rune.ReplacementChar.ToString(), ".", StringComparison.Ordinal);
        return TerminalText.Plain(text) + (isCut ? "..." : "");
    }

    private static string NameOf(RecordChangeKind kind) => kind switch
    {
        RecordChangeKind.Put => "put",
        RecordChangeKind.Delete => "delete",
        _ => "expire",
    };

    /// <summary>Writes an event with the names that the HTTP interface uses.</summary>
    private static void Write(Utf8JsonWriter json, WatchEvent told)
    {
        json.WriteString("event"u8, told.Kind.ToString().ToLowerInvariant());
        if (told.Token is { } token)
        {
            json.WriteString("token"u8, token);
        }

        if (told.Changes is not { } changes)
        {
            return;
        }

        json.WriteNumber("bucket"u8, told.Bucket.Packed);
        json.WriteNumber("revision"u8, changes.Revision.Value);
        json.WriteString("time"u8, changes.Time.ToString());
        json.WriteStartArray("changes"u8);
        foreach (var change in changes.Changes)
        {
            json.WriteStartObject();
            json.WriteString("type"u8, NameOf(change.Kind));
            json.WriteString("key"u8, KeyText.Encode(change.Key));
            json.WriteNumber("revision"u8, change.Revision.Value);
            json.WriteNumber("createRevision"u8, change.Record?.CreateRevision.Value ?? 0);
            json.WriteNumber("version"u8, change.Record?.Version ?? 0);
            if (change.Record is { } record)
            {
                Write(json, record);
            }

            if (change.Previous is { } previous)
            {
                json.WriteStartObject("previous"u8);
                json.WriteNumber("revision"u8, previous.ModifyRevision.Value);
                json.WriteNumber("createRevision"u8, previous.CreateRevision.Value);
                json.WriteNumber("version"u8, previous.Version);
                Write(json, previous);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, StoreRecord record)
    {
        json.WriteBase64String("value"u8, record.Value.Span);
        json.WriteString("contentType"u8, record.ContentType);
        if (record.ExpiresAt is { } end)
        {
            json.WriteString("expires"u8, end.ToString());
        }

        if (record.Owner is { Kind: RecordOwnerKind.Lease } owner)
        {
            json.WriteString("lease"u8, new LeaseId(owner.Id).ToString());
        }
    }
}
