using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace OrleansStore.Cli.Commands;

/// <summary>Writes the help of a command with its details, followed by its examples.</summary>
/// <param name="help">Writes the help.</param>
/// <param name="general">The examples to show if no command is named.</param>
internal sealed class HelpWithExamples(HelpAction help, IReadOnlyList<string> general) : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command as DocumentedCommand;
        command?.Description = command.FullDescription;
        var result = help.Invoke(parseResult);
        var output = parseResult.InvocationConfiguration.Output;
        output.WriteLine("Examples:");
        foreach (var example in command?.Examples ?? general)
        {
            output.WriteLine($"  {example}");
        }

        return result;
    }
}
