using System.CommandLine;

namespace OrleansStore.Cli.Options;

/// <summary>Adds options to commands, and refuses those that the parser accepts but that would have no effect in a given combination.</summary>
internal static class OptionRules
{
    /// <summary>Adds arguments and options, in the order in which the help lists them.</summary>
    public static void AddAll(this Command command, params IEnumerable<Symbol> symbols)
    {
        symbols.OfType<Argument>().ToList().ForEach(command.Add);
        symbols.OfType<Option>().ToList().ForEach(command.Add);
    }

    /// <summary>Returns the options of a command, and those that it inherits from its group and from the root.</summary>
    public static IEnumerable<Option> AllOptions(this Command command) =>
        command.Options.Concat(command.Parents.OfType<Command>().SelectMany(AllOptions).Where(static option => option.Recursive));

    /// <summary>Whether the option is on the command line.</summary>
    public static bool Has(this ParseResult arguments, Option option) => arguments.GetResult(option) is { Implicit: false };

    /// <summary>Refuses the first of the options that is on the command line.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="context">The end of the sentence "OPTION has no effect ...".</param>
    /// <param name="options">The options that would be ignored.</param>
    /// <exception cref="UsageException">One of the options is given.</exception>
    public static void Refuse(this ParseResult arguments, string context, params Option[] options)
    {
        if (Array.Find(options, option => arguments.Has(option)) is { } given)
        {
            throw new UsageException($"{given.Name} has no effect {context}. Nothing was done.");
        }
    }
}
