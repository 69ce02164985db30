using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Files;

/// <summary><c>ostore file check</c>: has the store verify the files of a keyspace, and prints the faults.</summary>
internal sealed class FileCheck
{
    private readonly Option<bool> _quick = NewOption.Flag("--quick", "Check the records and the known damage, without reading every copy.");

    public Symbol[] Symbols => [_quick];

    public async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var keyspace = session.Keyspace is { } name ? session.Connection.InKeyspace(name) : session.Connection;
        var check = await keyspace.CheckFilesAsync(arguments.GetValue(_quick), id: null, cancellationToken);
        var waiting = WaitAsync();
        await new ProgressDisplay(session.Host).ShowAsync("blocks checked", total: null, () => check.Blocks, waiting);
        await waiting;
        session.WriteResult(check, ContractJson.TypeOf<FileCheckAnswer>(), Describe(check));
        return check.FaultCount == 0 ? ExitCode.Ok : ExitCode.Failed;

        async Task WaitAsync()
        {
            while (!check.Done)
            {
                check = await keyspace.CheckFilesAsync(arguments.GetValue(_quick), check.Id, cancellationToken);
            }
        }
    }

    private static IEnumerable<string> Describe(FileCheckAnswer check)
    {
        var table = new TextTable("fault", "owner", "content", "path");
        foreach (var fault in check.Faults)
        {
            table.Add(fault.Kind, fault.Version is { } old ? $"old version {old.Value}" : fault.Owner ?? "none", fault.Content, fault.Path ?? "");
        }

        var faults = check.FaultCount == 0 ? "no faults"
            : check.FaultCount > check.Faults.Count ? $"{check.FaultCount} faults, of which the first {check.Faults.Count} are listed"
            : $"{check.FaultCount} {(check.FaultCount == 1 ? "fault" : "faults")}";
        var degraded = check.DegradedBlocks == 0 ? "" : $"; {check.DegradedBlocks} readable blocks lack copies";
        return [.. check.Faults.Count == 0 ? [] : table.Lines(), $"checked {check.Files} files and {check.Blocks} blocks: {faults}{degraded}"];
    }
}
