using System.CommandLine;
using System.CommandLine.Invocation;

namespace OrleansStore.Cli.Commands;

/// <summary>Prints the version of this assembly. The default action prints that of the entry assembly, which may be another program.</summary>
internal sealed class VersionAction : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        parseResult.InvocationConfiguration.Output.WriteLine(CliApplication.Version);
        return (int)ExitCode.Ok;
    }
}
