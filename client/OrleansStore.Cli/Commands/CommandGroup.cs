using System.CommandLine;
using System.CommandLine.Parsing;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Commands;

/// <summary>A command such as <c>ostore datacenter</c> that only has subcommands.</summary>
/// <remarks>
/// The group has a hidden copy of every option of its subcommands. A subcommand that lacks the option inherits the copy, which refuses it. Without the
/// copy, the parser would read <c>--force</c> in <c>keyspace list --force</c> as the name of a keyspace.
/// </remarks>
internal abstract class CommandGroup(CommandRunner runner, string name, string help) : DocumentedCommand(name, help)
{
    public override IEnumerable<string> Examples => Subcommands.OfType<DocumentedCommand>().Select(static command => command.Examples.First());

    /// <summary>Adds a subcommand.</summary>
    /// <param name="command">The word that selects it.</param>
    /// <param name="commandHelp">A one-line summary. Any further lines are details, which only its own help shows.</param>
    /// <param name="symbols">Its arguments and options. Several subcommands may share one.</param>
    /// <param name="body">Runs it.</param>
    /// <param name="examples">At least one example command line. The help of the group shows the first.</param>
    protected void Add(string command, string commandHelp, Symbol[] symbols, CommandRunner.Body body, params IReadOnlyList<string> examples)
    {
        var subcommand = new Subcommand(runner, command, commandHelp, body, examples);
        subcommand.AddAll(symbols);
        Subcommands.Add(subcommand);
        this.AddAll([.. subcommand.Options.ExceptBy(Options.Select(static option => option.Name), static option => option.Name).Select(CreateHiddenCopy)]);
    }

    private Option CreateHiddenCopy(Option option)
    {
        Option copy = option is Option<bool> ? new Option<bool>(option.Name) : new Option<string>(option.Name);
        (copy.Hidden, copy.Recursive) = (true, true);
        copy.Validators.Add(Refuse);
        return copy;
    }

    private void Refuse(OptionResult result)
    {
        if (!result.Implicit)
        {
            var owners = Subcommands.Where(command => command.Options.Any(option => option.Name == result.Option.Name));
            result.AddError($"{result.Option.Name} can only be used after {string.Join(", ", owners.Select(command => $"`{PathOf(command)}`"))}.");
        }
    }

    private sealed class Subcommand(CommandRunner runner, string name, string help, CommandRunner.Body body, IReadOnlyList<string> examples)
        : CliCommand(runner, name, help, examples)
    {
        protected override Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken) =>
            body(session, arguments, cancellationToken);
    }
}
