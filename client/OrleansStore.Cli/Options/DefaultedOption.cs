using System.CommandLine;
using System.CommandLine.Parsing;

namespace OrleansStore.Cli.Options;

/// <summary>An option with a default value, which the help shows as the user would type it.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
internal sealed class DefaultedOption<T> : Option<T?>
    where T : struct
{
    private readonly T _byDefault;

    public DefaultedOption(string name, string helpName, string description, T byDefault, string defaultText, Func<ArgumentResult, T?>? parser = null)
        : base(name)
    {
        (Description, HelpName, _byDefault) = ($"{description} Default: {defaultText}.", helpName, byDefault);
        CustomParser = parser;
    }

    /// <summary>Returns the given value, or the default.</summary>
    public T Read(ParseResult arguments) => arguments.GetValue(this) ?? _byDefault;
}
