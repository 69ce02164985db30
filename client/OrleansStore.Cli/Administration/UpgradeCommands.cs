using System.Globalization;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore upgrade</c>: reports whether the data has reached the feature level of the running release, or finalizes the upgrade.</summary>
internal sealed class UpgradeCommands : CommandGroup
{
    public UpgradeCommands(CommandRunner runner)
        : base(
            runner,
            "upgrade",
            "Shows the progress of a rolling upgrade, or finishes it.\nAn upgrade finishes automatically 24 hours after the last datacenter was upgraded.")
    {
        Add(
            "status",
            "Shows the release of each datacenter, and whether a rollback is still possible.",
            [],
            static async (session, _, token) => Write(session, await session.Connection.GetVersionAsync(cancellationToken: token)),
            "ostore upgrade status");
        Add(
            "finalize",
            "Finishes the upgrade now. After that, the previous release cannot open the data.\n"
                + "Exits with 6 if a datacenter runs an older release or is unreachable.",
            [],
            static async (session, _, token) => Write(session, await session.Connection.FinalizeUpgradeAsync(cancellationToken: token)),
            "ostore upgrade finalize --output json");
    }

    private static ExitCode Write(CliSession session, StoreVersion version)
    {
        var finishesAt = version.RisesAt?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var result = new UpgradeOutput(
            version.Datacenter, version.FormatLevel, version.NewestLevel, version.CanGoBack, finishesAt, version.WaitsFor, version.Datacenters);
        var table = new TextTable("datacenter", "release", "#supported level", "#data level");
        foreach (var datacenter in version.Datacenters)
        {
            table.Add(datacenter.Name, datacenter.Release ?? "?", $"{datacenter.KnownLevel}", $"{datacenter.DataLevel}");
        }

        return session.WriteResult(result, AdministrationJson.Default.UpgradeOutput, [.. Summary(version), "", .. table.Lines()]);
    }

    private static IEnumerable<string> Summary(StoreVersion version)
    {
        // The datacenter that answers may itself run the older release.
        var newest = version.Datacenters.Select(static each => each.KnownLevel ?? 0).Append(version.NewestLevel).Max();
        if (version.FormatLevel >= newest)
        {
            yield return $"the data is at feature level {version.FormatLevel}, the newest: no upgrade is pending";
            yield break;
        }

        yield return $"the data is at feature level {version.FormatLevel}; {newest} is the newest: the upgrade is not finished";
        if (version.IsPending)
        {
            yield return $"a rollback to the previous release is {(version.CanGoBack ? "still" : "no longer")} possible";
            yield return version.WaitsFor is { } reason ? $"waiting: {TerminalText.Plain(reason)}"
                : version.RisesAt is { } time ? $"finishes after {time.UtcDateTime:yyyy-MM-dd HH:mm} UTC, or with: ostore upgrade finalize"
                : "finishes in a moment";
        }

        if (version.Datacenters.Where(each => each.KnownLevel < newest).Select(static each => each.Name).ToList() is { Count: > 0 } older)
        {
            yield return $"still to be upgraded: {TerminalText.Plain(string.Join(", ", older))}";
        }
    }
}
