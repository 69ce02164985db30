using System.CommandLine;

namespace OrleansStore.Cli.Options;

/// <summary>Checks for options that the parser accepts but that would have no effect in a given combination.</summary>
internal static class OptionRules
{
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
