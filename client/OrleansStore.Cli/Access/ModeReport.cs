using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access mode</c> and <c>ostore access status</c></summary>
internal static class ModeReport
{
    /// <summary>Sets the mode if one is given, and prints it.</summary>
    public static async Task<ExitCode> RunAsync(CliSession session, AccessMode? mode, CancellationToken cancellationToken)
    {
        var access = session.Connection.Access;
        var status = await (mode is { } wanted ? access.SetModeAsync(wanted, cancellationToken) : access.GetModeAsync(cancellationToken));
        return session.WriteResult(status, AccessJson.Default.AccessModeStatus, Describe(status));
    }

    /// <summary>Prints the list of each endpoint. An endpoint that does not answer fails the command, because its list may not be empty.</summary>
    public static async Task<ExitCode> ShowStatusAsync(CliSession session, bool reset, CancellationToken cancellationToken)
    {
        var replies = await Task.WhenAll(session.Endpoints.Select(endpoint => AskAsync(session, endpoint, reset, cancellationToken)));
        foreach (var status in replies.Select(static reply => reply.Status).OfType<AccessStatus>())
        {
            session.WriteResult(status, AccessJson.Default.AccessStatus, Describe(status));
        }

        session.Flush();
        var failures = replies.Select(static reply => reply.Failure).OfType<StoreException>().ToList();
        return failures is [var first, ..]
            ? throw new StoreException(first.Code, string.Join('\n', failures.Select(static failure => failure.Message)), innerException: first)
            : ExitCode.Ok;
    }

    private static async Task<(AccessStatus? Status, StoreException? Failure)> AskAsync(
        CliSession session, Uri endpoint, bool reset, CancellationToken cancellationToken)
    {
        using var store = session.Connect([endpoint]);
        try
        {
            return (await store.Access.GetStatusAsync(reset, cancellationToken), null);
        }
        catch (StoreException e)
        {
            return (null, new StoreException(e.Code, $"{endpoint.GetLeftPart(UriPartial.Authority)}: {e.Message}", innerException: e));
        }
    }

    private static IEnumerable<string> Describe(AccessModeStatus status)
    {
        var stored = status.StoredMode == status.Mode ? "" : $"; the stored mode is {AccessNames.Of(status.StoredMode)}";
        string[] lines =
        [
            $"{status.Datacenter}: the mode is {AccessNames.Of(status.Mode)}{stored}",
            .. status.Pending.IsEmpty ? Array.Empty<string>() : [$"  not confirmed yet by: {string.Join(", ", status.Pending)}"],
            .. status.Warnings.Select(static warning => $"  warning: {warning}"),
        ];
        return lines.Select(TerminalText.Plain);
    }

    private static IEnumerable<string> Describe(AccessStatus status)
    {
        var since = TimeOption.Show(status.Since);
        if (status.WouldRefuse.IsEmpty)
        {
            return Describe(status.Mode).Concat(status.Mode.Mode == AccessMode.Audit ? [$"  no request since {since} would be refused"] : []);
        }

        var table = new TextTable("user", "needs", "keyspace", "prefix", "#requests", "last", "operation");
        foreach (var each in status.WouldRefuse)
        {
            table.Add(
                each.User ?? "", each.Right ?? each.Reason ?? "", each.Keyspace ?? "", each.Prefix ?? "", $"{each.Count}", TimeOption.Show(each.LastSeen),
                each.Operation);
        }

        return
        [
            .. Describe(status.Mode),
            $"  the mode on would have refused these requests since {since}{(status.Omitted > 0 ? $", and {status.Omitted} more" : "")}:",
            .. table.Lines().Select(static line => $"  {line}"),
        ];
    }
}
