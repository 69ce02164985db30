using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file versioning</c>, <c>protect</c> and <c>rm-version</c></summary>
internal sealed class VersionChanges(FileArguments shared)
{
    private readonly Option<VersioningState?> _state = NewOption.Parsed(
        "--set", "STATE", "The new state: enabled, suspended or locked. A lock cannot be undone.", "enabled, suspended or locked", VersionEntries.FindState);

    private readonly Option<RetentionMode?> _mode = NewOption.Parsed(
        "--mode", "MODE", "The mode of the retention: governance, compliance or none.", "governance, compliance or none", VersionEntries.FindMode);

    private readonly Option<string?> _hold = NewOption.Parsed(
        "--legal-hold", "STATE", "Set a legal hold (on), or lift it (off).", "on or off", static text => text is "on" or "off" ? text : null);

    private readonly Option<int?> _days = CountOption.CreateOptional("--days", "Retain each new version for this many days.", 1, VersionRule.MaxDays);
    private readonly Option<int?> _years = CountOption.CreateOptional("--years", "Retain each new version for this many years.", 1, VersionRule.MaxYears);
    private readonly Option<DateTimeOffset?> _until = TimeOption.Create("--until", "The end of the retention.");
    private readonly Option<bool> _marker = NewOption.Flag("--marker", "The version is a delete marker.");
    private readonly Option<bool> _bypass = NewOption.Flag("--bypass-governance", "Override a retention in the mode governance. Needs the right operate.");

    public Symbol[] VersioningSymbols => [shared.Path, _state, _mode, _days, _years];

    public Symbol[] ProtectSymbols => [shared.Path, shared.Revision, _mode, _until, _hold, _bypass];

    public Symbol[] RemoveSymbols => [shared.Path, shared.Revision, _marker, _bypass];

    public async Task<ExitCode> VersioningAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (versions, directory) = (session.Store.Files.Versions, FileArguments.AsDirectory(arguments.GetRequiredValue(shared.Path)));
        var wanted = ReadSettings(arguments);
        if (wanted is { State: VersioningState.Locked, DefaultDays: null, DefaultYears: null } && arguments.GetValue(_mode) is null
            && await versions.GetSettingsAsync(directory, cancellationToken) is { State: VersioningState.Locked })
        {
            // Only --mode none removes a default retention.
            wanted = null;
        }

        var settings = wanted is null
            ? await versions.GetSettingsAsync(directory, cancellationToken)
            : await versions.SetSettingsAsync(directory, wanted, cancellationToken);
        var body = settings.ToBody();
        var retention = body.Mode is null ? "" : $"; default retention: {body.Mode}, {(body.Days is { } days ? $"{days} days" : $"{body.Years} years")}";
        return session.WriteResult(body, FileJson.Default.VersioningBody, $"versioning of {TerminalText.Plain(directory)}: {body.State}{retention}");
    }

    public async Task<ExitCode> ProtectAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var protection = new FileProtection
        {
            Revision = shared.ReadRevision(arguments),
            Mode = arguments.GetValue(_mode),
            RetainUntil = arguments.GetValue(_until),
            HasLegalHold = arguments.GetValue(_hold) is { } hold ? hold == "on" : null,
            BypassesGovernance = arguments.GetValue(_bypass),
        };
        var file = FileOutput.Of(await session.Store.Files.Versions.ProtectAsync(arguments.GetRequiredValue(shared.Path), protection, cancellationToken));
        var line = $"version {file.Version} of {TerminalText.Plain(file.Path)}: {file.DescribeProtection() ?? "not protected"}";
        return session.WriteResult(file, FileJson.Default.FileOutput, line);
    }

    public async Task<ExitCode> RemoveAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetRequiredValue(shared.Path);
        var deletion = new FileVersionDeletion
        {
            Revision = shared.ReadRevision(arguments) ?? throw new UsageException("Name the version with --revision. `ostore file versions` lists them."),
            IsDeleteMarker = arguments.GetValue(_marker),
            BypassesGovernance = arguments.GetValue(_bypass),
        };
        var name = $"{(deletion.IsDeleteMarker ? "delete marker" : "version")} {deletion.Revision.Value} of {TerminalText.Plain(path)}";
        return await session.Store.Files.Versions.DeleteAsync(path, deletion, cancellationToken)
            ? session.WriteResult(new FileOutput(path, "deleted", Version: deletion.Revision.Value), FileJson.Default.FileOutput, $"deleted {name}")
            : throw new FailureException(ErrorCode.NotFound, $"There is no {name}.", "Use --marker for those that `ostore file versions` lists as deleted.");
    }

    private DirectoryVersioning? ReadSettings(ParseResult arguments)
    {
        if (arguments.GetValue(_state) is not { } state)
        {
            arguments.Refuse("without --set locked", _mode, _days, _years);
            return null;
        }

        var mode = arguments.GetValue(_mode) ?? RetentionMode.None;
        return new() { State = state, DefaultMode = mode, DefaultDays = arguments.GetValue(_days), DefaultYears = arguments.GetValue(_years) };
    }
}
