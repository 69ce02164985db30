using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore upgrade</c>: reports whether the data has reached the feature level of the running release, or finalizes the upgrade.</summary>
internal sealed class UpgradeCommand : CliCommand
{
    private readonly Argument<UpgradeAction> _action = ChoiceOf<UpgradeAction>.Argument(
        "action",
        "status: tells which releases run, and whether the one before can come back. finalize: lets the data follow the new release now; the one before cannot open them any more.");

    public UpgradeCommand(CommandRunner runner)
        : base(
            runner,
            "upgrade",
            "Tells how far an upgrade is, or finishes it. It finishes by itself 24 hours after the last datacenter was upgraded. The exit code of finalize is 6 while a datacenter runs an older release or is away.",
            "ostore upgrade status",
            "ostore upgrade finalize --output json")
    {
        Arguments.Add(_action);
    }

    protected override IEnumerable<string> UnusedGlobalOptions => ["--keyspace", "--namespace"];

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var version = arguments.GetRequiredValue(_action) == UpgradeAction.Finalize
            ? await session.Connection.FinalizeUpgradeAsync(cancellationToken: cancellationToken)
            : await session.Connection.GetVersionAsync(cancellationToken: cancellationToken);
        if (session.IsJson)
        {
            session.WriteJson(json => Write(json, version));
        }
        else
        {
            Write(session.Output, version);
        }

        return ExitCode.Ok;
    }

    private static void Write(TextWriter output, StoreVersion version)
    {
        output.WriteLine(version.IsPending
            ? $"the data are at feature level {version.FormatLevel}; {version.NewestLevel} is the newest: the upgrade is not finished"
            : $"the data are at feature level {version.FormatLevel}, the newest: no upgrade is pending");
        if (version.IsPending)
        {
            output.WriteLine(version.CanGoBack ? "the release before can come back" : "the release before cannot come back");
            output.WriteLine(version.WaitsFor is { } reason ? $"waits: {TerminalText.Plain(reason)}"
                : version.RisesAt is { } time
                    ? $"finishes after {time.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)} UTC, or with: ostore upgrade finalize"
                : "finishes in a moment");
        }

        output.WriteLine();
        var table = new TextTable("datacenter", "release", "#knows level", "#data need level");
        foreach (var datacenter in version.Datacenters)
        {
            table.Add(
                datacenter.Name, datacenter.Release ?? (datacenter.KnownLevel is null ? "?" : "an older one"),
                $"{datacenter.KnownLevel}", $"{datacenter.DataLevel}");
        }

        foreach (var line in table.Lines())
        {
            output.WriteLine(line);
        }
    }

    private static void Write(System.Text.Json.Utf8JsonWriter json, StoreVersion version)
    {
        json.WriteString("datacenter"u8, version.Datacenter);
        json.WriteNumber("formatLevel"u8, version.FormatLevel);
        json.WriteNumber("newestLevel"u8, version.NewestLevel);
        json.WriteBoolean("canGoBack"u8, version.CanGoBack);
        json.WriteString("risesAt"u8, version.RisesAt?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
        json.WriteString("waitsFor"u8, version.WaitsFor);
        json.WriteStartArray("datacenters"u8);
        foreach (var datacenter in version.Datacenters)
        {
            json.WriteStartObject();
            json.WriteString("name"u8, datacenter.Name);
            json.WriteString("release"u8, datacenter.Release);
            WriteLevel("knownLevel", datacenter.KnownLevel);
            WriteLevel("dataLevel", datacenter.DataLevel);
            json.WriteEndObject();
        }

        json.WriteEndArray();

        void WriteLevel(string name, int? level)
        {
            if (level is { } number)
            {
                json.WriteNumber(name, number);
            }
            else
            {
                json.WriteNull(name);
            }
        }
    }

    private enum UpgradeAction
    {
        Status = 1,
        Finalize = 2,
    }
}
