using System.Text.RegularExpressions;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>A code block of a Markdown page, with the output that the page shows for it.</summary>
/// <param name="Line">The line of the page on which the block begins.</param>
/// <param name="Language">The language of the block.</param>
/// <param name="Code">The text of the block.</param>
/// <param name="Output">The <c>text</c> block that follows it, or null.</param>
internal sealed partial record GuideExample(int Line, string Language, string Code, string? Output)
{
    /// <summary>Reads the examples of a page, whose path is relative to the repository.</summary>
    public static async Task<List<GuideExample>> ReadAsync(string page) =>
        Parse((await File.ReadAllTextAsync(Repository.PathOf(page))).ReplaceLineEndings("\n"));

    /// <summary>Leaves out <c>console</c> blocks, and blocks with the word <c>fragment</c> after their language. Those cannot run as written.</summary>
    /// <remarks>A block with <c>file=NAME</c> after its language is appended to that file.</remarks>
    public static List<GuideExample> Parse(string markdown)
    {
        List<GuideExample> examples = [];
        foreach (var block in CodeBlock().Matches(markdown).Where(static block => !block.Groups["fragment"].Success))
        {
            var (line, language, text) = (markdown.AsSpan(0, block.Index).Count('\n') + 1, block.Groups[1].Value, block.Groups[2].Value);
            if (block.Groups["file"] is { Success: true } file)
            {
                examples.Add(new GuideExample(line, "sh", $"cat >> {file.Value} <<'END_OF_BLOCK'\n{text}END_OF_BLOCK\n", Output: null));
            }
            else if (language is "sh" or "csharp")
            {
                examples.Add(new GuideExample(line, language, text, Output: null));
            }
            else if (language != "console")
            {
                Assert.True(language == "text" && examples is [.., { Output: null }], $"The block in line {line} is not sh, csharp, or the text of an output.");
                examples[^1] = examples[^1] with { Output = text };
            }
        }

        return examples;
    }

    /// <summary>Compares what the block has printed with the page. An ellipsis stands for the rest of a line or any part of it.</summary>
    /// <remarks>curl exits with 0 after an error response, so a block without a stated output must at least not print a problem document.</remarks>
    public bool Accepts(string printed)
    {
        if (Output is null)
        {
            return !printed.Contains("urn:orleansstore:error", StringComparison.Ordinal);
        }

        // Line breaks are optional, because some commands end their output with one only on a terminal.
        var lines = Output.Trim().Split('\n').Select(line => Regex.Escape(line.Trim()).Replace("…", ".*", StringComparison.Ordinal));
        return Regex.IsMatch(printed.Trim(), $@"\A{string.Join(@"\s*", lines)}\z");
    }

    [GeneratedRegex("^```([a-z]*)(?<fragment> fragment)?(?: file=(?<file>[a-z.]+))?\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex CodeBlock();
}
