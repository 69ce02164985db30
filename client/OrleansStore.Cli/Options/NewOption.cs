using System.CommandLine;
using System.CommandLine.Parsing;

namespace OrleansStore.Cli.Options;

/// <summary>Creates options.</summary>
internal static class NewOption
{
    /// <summary>Creates an option that takes no value.</summary>
    public static Option<bool> Flag(string name, string description, params string[] aliases) => new(name, aliases) { Description = description };

    /// <summary>Creates an option whose value is any text.</summary>
    public static Option<string?> Text(string name, string helpName, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = helpName };

    /// <summary>Creates an option that can be given several times, each time with one text.</summary>
    public static Option<string[]> Texts(string name, string helpName, string description) =>
        new(name) { Description = $"{description} Can be given several times.", HelpName = helpName, Arity = ArgumentArity.OneOrMore };

    /// <summary>Creates an option whose value is any number of the given type.</summary>
    public static Option<T?> Number<T>(string name, string helpName, string description)
        where T : struct => new(name) { Description = description, HelpName = helpName };

    /// <summary>Creates an option with its own syntax.</summary>
    /// <param name="name">The name of the option.</param>
    /// <param name="helpName">The placeholder for its value in the help.</param>
    /// <param name="description">The help text.</param>
    /// <param name="expected">The end of the error message "it must be ...".</param>
    /// <param name="parse">Returns the value, or null if the text is invalid.</param>
    public static Option<T?> Parsed<T>(string name, string helpName, string description, string expected, Func<string, T?> parse) =>
        new(name) { Description = description, HelpName = helpName, CustomParser = Parser(name, expected, parse) };

    /// <summary>Creates a parser that reports an error if <paramref name="parse"/> returns null.</summary>
    public static Func<ArgumentResult, T?> Parser<T>(string name, string expected, Func<string, T?> parse) => result =>
    {
        var value = parse(result.Tokens[0].Value);
        if (value is null)
        {
            result.AddError($"{name} is '{result.Tokens[0].Value}'; it must be {expected}.");
        }

        return value;
    };
}
