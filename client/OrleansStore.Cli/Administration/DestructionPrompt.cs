using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Administration;

/// <summary>Asks at a terminal before the data of keyspaces are destroyed, and says how much they have.</summary>
internal sealed class DestructionPrompt
{
    public Option<bool> Yes { get; } = NewOption.Flag("--yes", "Do not ask for confirmation. Without a terminal, it never asks.", "-y");

    public bool IsNeeded(CliSession session, ParseResult arguments) => session.Host.IsInputTerminal && !arguments.GetValue(Yes);

    /// <summary>Asks unless all keyspaces are empty or missing.</summary>
    /// <exception cref="FailureException">The user has not agreed.</exception>
    public static async Task AskAsync(CliSession session, IEnumerable<string> keyspaces, string question, CancellationToken cancellationToken)
    {
        List<string> contents = [];
        foreach (var name in keyspaces)
        {
            contents.AddRange(await DescribeAsync(session, name, cancellationToken) is { } text ? [text] : []);
        }

        if (contents.Count > 0
            && !await PrefixDeletionOptions.ConfirmAsync(session, $"{string.Join(' ', contents)} {question} This cannot be undone.", cancellationToken))
        {
            throw new FailureException(new Failure(ExitCode.Failed, "cancelled", "Nothing changed."));
        }
    }

    private static async Task<string?> DescribeAsync(CliSession session, string name, CancellationToken cancellationToken)
    {
        try
        {
            return (await session.Connection.MeasureKeyspaceAsync(name, cancellationToken: cancellationToken)).Usage switch
            {
                { Records: 0, Files: 0 } => null,
                { } usage => $"The keyspace {name} has {usage.Records} records and {usage.Files} files, with {usage.Bytes + usage.FileBytes} bytes.",
                null => $"The size of the keyspace {name} is unknown.",
            };
        }
        catch (StoreException e) when (e.Code is ErrorCode.KeyspaceNotFound or ErrorCode.KeyspaceDeleting)
        {
            return null;
        }
        catch (StoreException e) when (e.Code is ErrorCode.Unavailable or ErrorCode.Forbidden)
        {
            return $"The size of the keyspace {name} is unknown.";
        }
    }
}
