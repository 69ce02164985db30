using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;

namespace OrleansStore.Cli.Options;

/// <summary>Options and arguments that are one of a few words: the names of an enumeration, in lower case with hyphens.</summary>
/// <typeparam name="T">The enumeration.</typeparam>
internal static class ChoiceOf<T>
    where T : struct, Enum
{
    private static readonly (string Word, T Value)[] Choices = [.. Enum.GetValues<T>().Select(value => (WordOf(value), value))];

    private static string Words => string.Join('|', Choices.Select(choice => choice.Word));

    public static DefaultedOption<T> Option(string name, string description, T byDefault)
    {
        var option = new DefaultedOption<T>(name, Words, description, byDefault, WordOf(byDefault), Parser(name));
        Complete(option.CompletionSources);
        return option;
    }

    public static Option<T?> OptionalOption(string name, string description)
    {
        var option = new Option<T?>(name) { Description = description, HelpName = Words, CustomParser = Parser(name) };
        Complete(option.CompletionSources);
        return option;
    }

    public static Argument<T> Argument(string name, string description)
    {
        var argument = new Argument<T>(name) { Description = description, HelpName = Words, CustomParser = result => Parser(name)(result) ?? default };
        Complete(argument.CompletionSources);
        return argument;
    }

    public static Argument<T?> OptionalArgument(string name, string description)
    {
        var argument = new Argument<T?>(name) { Description = description, HelpName = Words, Arity = ArgumentArity.ZeroOrOne, CustomParser = Parser(name) };
        Complete(argument.CompletionSources);
        return argument;
    }

    /// <summary>The word for a value.</summary>
    public static string WordOf(T value) =>
        string.Concat(value.ToString()
            .Select((letter, at) => char.IsUpper(letter) && at > 0 ? $"-{char.ToLowerInvariant(letter)}" : $"{char.ToLowerInvariant(letter)}"));

    private static Func<ArgumentResult, T?> Parser(string name) => NewOption.Parser<T?>(
        name,
        $"one of {string.Join(", ", Choices.Select(choice => choice.Word))}",
        static text => Choices.Where(choice => choice.Word == text).Select(static choice => (T?)choice.Value).FirstOrDefault());

    // Replace the library's default completions, which are the enum names and not the words that the user types.
    private static void Complete(List<Func<CompletionContext, IEnumerable<CompletionItem>>> sources)
    {
        sources.Clear();
        sources.Add(_ => Choices.Select(choice => new CompletionItem(choice.Word)));
    }
}
