using System.CommandLine;

namespace OrleansStore.Cli.Commands;

/// <summary>A command whose help has a one-line summary, optional details, and examples.</summary>
/// <param name="name">The word that selects the command.</param>
/// <param name="help">The summary for lists of commands. Any further lines are details, which only the command's own help shows.</param>
internal abstract class DocumentedCommand(string name, string help) : Command(name, help.Split('\n')[0])
{
    /// <summary>The summary and the details.</summary>
    public string FullDescription { get; } = help;

    /// <summary>Example command lines for the help. Each must parse.</summary>
    public abstract IEnumerable<string> Examples { get; }

    /// <summary>Returns the words that select a command, such as <c>ostore access user create</c>.</summary>
    public static string PathOf(Command command) => command.Parents.FirstOrDefault() is Command parent ? $"{PathOf(parent)} {command.Name}" : "ostore";
}
