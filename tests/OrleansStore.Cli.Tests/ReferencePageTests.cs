using System.CommandLine;
using OrleansStore.Cli.Commands;

namespace OrleansStore.Cli.Tests;

[Trait("Category", "Unit")]
public sealed class ReferencePageTests
{
    [Fact]
    public void Commands_AreThoseOfTheCode()
    {
        var root = CliApplication.CreateRoot(new CliHost { Input = Stream.Null, Output = Stream.Null, Error = TextWriter.Null });
        var page = new ReferencePage("commands.md");
        page.Heading("Options of all commands");
        page.Table("option", "meaning");
        Dictionary<(string Name, string? Meaning), Command> explainedAt = [];
        AddOptions(root);

        foreach (var group in root.Subcommands.Where(static command => !command.Hidden))
        {
            page.Heading(group.Name);
            page.Table("command or option", "meaning");
            AddCommand(group);
        }

        page.AssertCurrent();

        void AddCommand(Command command)
        {
            var arguments = command.Arguments.Where(static argument => !argument.Hidden).Select(SyntaxOf);
            page.Row($"`{string.Join(' ', arguments.Prepend(DocumentedCommand.PathOf(command)))}`", command.Description!);
            AddOptions(command);
            command.Subcommands.Where(static inner => !inner.Hidden).ToList().ForEach(AddCommand);
        }

        void AddOptions(Command command)
        {
            var byNovelty = command.Options.Where(static option => !option.Hidden)
                .ToLookup(option => explainedAt.TryAdd((option.Name, option.Description), command));
            byNovelty[true].ToList().ForEach(option => page.Row(SyntaxOf(option), option.Description!));

            // One name can have several meanings, so a repeated option names the command that explains it.
            foreach (var repeated in byNovelty[false].GroupBy(option => explainedAt[(option.Name, option.Description)]))
            {
                page.Row(string.Join(", ", repeated.Select(static option => $"`{option.Name}`")), $"As for `{DocumentedCommand.PathOf(repeated.Key)}`.");
            }
        }
    }

    private static string SyntaxOf(Argument argument)
    {
        var name = argument.Name.ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "…" : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string SyntaxOf(Option option) =>
        option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0 ? $"`{option.Name}`" : $"`{option.Name} {option.HelpName ?? "VALUE"}`";
}
