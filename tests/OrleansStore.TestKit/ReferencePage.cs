using System.Text;
using System.Text.RegularExpressions;

namespace OrleansStore.TestKit;

/// <summary>Builds the generated part of a reference page, which follows a written introduction.</summary>
/// <param name="name">The name of the file in <c>infra/docs/reference</c>.</param>
internal sealed class ReferencePage(string name)
{
    private const string UpdateCommand = "UPDATE_REFERENCE=1 dotnet test --filter ReferencePageTests";
    private const string Marker = $"<!-- The rest is generated from the code by: {UpdateCommand} -->\n";

    private readonly StringBuilder _text = new();

    public void Heading(string title) => _text.Append("\n## ").Append(title).Append('\n');

    public void Table(params string[] columns)
    {
        _text.Append('\n');
        Row(columns);
        _text.Append('|').AppendJoin('|', columns.Select(static _ => "---")).Append("|\n");
    }

    public void Row(params string[] cells) => _text.Append("| ").AppendJoin(" | ", cells.Select(Escape)).Append(" |\n");

    /// <summary>Fails if the page has other content. With <c>UPDATE_REFERENCE=1</c>, it rewrites the page instead.</summary>
    public void AssertCurrent()
    {
        var path = Repository.PathOf($"infra/docs/reference/{name}");
        var stored = File.ReadAllText(path).ReplaceLineEndings("\n");
        var generated = stored.Split(Marker)[0] + Marker + _text;
        if (Environment.GetEnvironmentVariable("UPDATE_REFERENCE") == "1")
        {
            File.WriteAllText(path, generated);
            return;
        }

        var differences = stored.Split('\n').ToHashSet();
        differences.SymmetricExceptWith(generated.Split('\n'));
        Assert.True(stored == generated, $"{name} is outdated. Run `{UpdateCommand}`. These lines differ:\n{string.Join('\n', differences)}");
    }

    // Help texts are plain text with code in backticks. Outside the backticks, Markdown would interpret * and <.
    private static string Escape(string cell) =>
        Regex.Replace(cell.ReplaceLineEndings(" "), "`[^`]*`|[*<]", static match => match.Length == 1 ? $"\\{match.Value}" : match.Value)
            .Replace("|", "\\|", StringComparison.Ordinal);
}
