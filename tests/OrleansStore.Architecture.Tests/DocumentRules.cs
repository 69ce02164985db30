using System.Text;
using System.Text.RegularExpressions;

namespace OrleansStore.Architecture.Tests;

/// <summary>Rules on the documentation.</summary>
internal static partial class DocumentRules
{
    private const int MaxReadmeLines = 100;
    private const int MaxReadmeLineLength = 119;
    private const int MaxProjectReadmeLines = 60;
    private const string DesignPage = "infra/docs/design/README.md";
    private const string SetupPage = "infra/docs/operate/setup.md";

    /// <summary>Links between pages lead to files and headings that are there.</summary>
    public static IEnumerable<string> CheckLinks(IReadOnlyList<RepositoryFile> files)
    {
        var paths = files.Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
        var folders = files.Select(file => file.Folder).ToHashSet(StringComparer.Ordinal);
        var headings = Pages(files).ToDictionary(page => page.Path, page => HeadingsOf(page.Text), StringComparer.Ordinal);
        foreach (var page in Pages(files))
        {
            foreach (var target in LinesOutsideOfCode(page.Text).SelectMany(line => Link().Matches(line)).Select(match => match.Groups[1].Value))
            {
                var (link, anchor) = target.Split('#', 2) is [var first, var second] ? (first, second) : (target, null);
                var path = link.Length == 0 ? page.Path : Resolve(page.Folder, link);
                if (!paths.Contains(path) && !folders.Any(folder => folder == path || folder.StartsWith(path + "/", StringComparison.Ordinal)))
                {
                    yield return $"{page.Path} links to {target}, which is not there";
                }
                else if (anchor is not null && headings.TryGetValue(path, out var known) && !known.Contains(anchor))
                {
                    yield return $"{page.Path} links to {target}, but {path} has no such heading";
                }
            }
        }
    }

    /// <summary>The README is short and narrow; those of projects are short.</summary>
    public static IEnumerable<string> CheckReadmes(IEnumerable<RepositoryFile> files)
    {
        foreach (var page in files.Where(file => file.Name == "README.md"))
        {
            var lines = page.Text.TrimEnd('\n').Split('\n');
            var isFirst = page.Folder.Length == 0;
            var max = isFirst ? MaxReadmeLines : MaxProjectReadmeLines;
            if ((isFirst || page.IsIn("src", "client", "silo")) && lines.Length > max)
            {
                yield return $"{page.Path} has {lines.Length} lines, more than {max}: reference text belongs into infra/docs";
            }

            foreach (var line in lines.Where(line => isFirst && line.Length > MaxReadmeLineLength))
            {
                yield return $"{page.Path} has a line of more than {MaxReadmeLineLength} characters: {line}";
            }
        }
    }

    /// <summary>The README of a folder links to each project, subfolder and shell script directly in it.</summary>
    public static IEnumerable<string> CheckIndex(IReadOnlyList<RepositoryFile> files, string folder)
    {
        var index = $"{folder}/README.md";
        var text = files.SingleOrDefault(file => file.Path == index)?.Text ?? string.Empty;

        // Hidden folders belong to tools, such as the cache of mypy.
        return files.Where(file => file.IsIn(folder) && (file.Folder != folder || file.Name.EndsWith(".sh", StringComparison.Ordinal)))
            .Select(file => file.Path[(folder.Length + 1)..].Split('/')[0])
            .Distinct()
            .Where(entry => !entry.StartsWith('.') && !text.Contains($"]({entry})", StringComparison.Ordinal))
            .Select(entry => $"{index} has no link to {entry}");
    }

    /// <summary>The commands that a newcomer pastes have no comments, because interactive zsh and cmd.exe pass those on as arguments.</summary>
    public static IEnumerable<string> CheckShellComments(IEnumerable<RepositoryFile> files) => Pages(files)
        .Where(page => page.Name is "README.md" or "PACKAGE.md" || page.IsIn("infra/docs/start") || page.Path == SetupPage)
        .SelectMany(page => ShellLines(page.Text)
            .Where(line => ShellComment().IsMatch(QuotedText().Replace(line, "_")))
            .Select(line => $"{page.Path} has a comment among its commands; move it into the text: {line}"));

    /// <summary>Comments cite invariants by the names that the design page gives them.</summary>
    public static IEnumerable<string> CheckInvariants(IReadOnlyList<RepositoryFile> files)
    {
        var design = files.SingleOrDefault(file => file.Path == DesignPage)?.Text ?? string.Empty;
        return files
            .Where(file => file.Name.EndsWith(".cs", StringComparison.Ordinal) && !file.IsIn("tests/OrleansStore.Architecture.Tests"))
            .SelectMany(file => CitedInvariant().Matches(file.Text).Select(match => match.Groups[1].Value.Trim('"'))
                .Where(name => !design.Contains($"\n| {name} | ", StringComparison.Ordinal))
                .Select(name => $"{file.Path} cites the invariant '{name}', which {DesignPage} does not have"));
    }

    /// <summary>Every name in the design page's picture of a put is a type of the product.</summary>
    public static IEnumerable<string> CheckPictureOfAPut(IReadOnlyList<RepositoryFile> files)
    {
        var design = files.SingleOrDefault(file => file.Path == DesignPage)?.Text ?? string.Empty;
        var names = TypeName().Matches(PictureOfAPut().Match(design).Groups[1].Value).Select(match => match.Value).Distinct().ToList();
        var sources = files.Where(file => file.IsIn("src", "client")).Select(file => file.Name).ToHashSet(StringComparer.Ordinal);
        return names.Count == 0
            ? [$"{DesignPage} has no picture of a put"]
            : names.Where(name => !sources.Contains($"{name}.cs")).Select(name => $"The picture of a put in {DesignPage} names {name}, which has no file");
    }

    private static IEnumerable<RepositoryFile> Pages(IEnumerable<RepositoryFile> files) =>
        files.Where(file => file.Name.EndsWith(".md", StringComparison.Ordinal));

    private static HashSet<string> HeadingsOf(string text) =>
        [.. LinesOutsideOfCode(text).Where(line => line.StartsWith('#')).Select(line => AnchorOf(line.TrimStart('#').Trim()))];

    // As GitHub makes them: lower case, hyphens for blanks, no punctuation.
    private static string AnchorOf(string heading)
    {
        var anchor = new StringBuilder();
        foreach (var character in LinkedText().Replace(heading, "$1").ToLowerInvariant())
        {
            anchor.Append(character == ' ' ? "-" : char.IsLetterOrDigit(character) || character is '-' or '_' ? character.ToString() : string.Empty);
        }

        return anchor.ToString();
    }

    private static IEnumerable<string> LinesOutsideOfCode(string text)
    {
        var isCode = false;
        foreach (var line in text.Split('\n'))
        {
            var isFence = line.StartsWith("```", StringComparison.Ordinal);
            isCode ^= isFence;
            if (!isCode && !isFence)
            {
                yield return line;
            }
        }
    }

    // A block without a language may hold commands too.
    private static IEnumerable<string> ShellLines(string text)
    {
        string? language = null;
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
            {
                language = language is null ? line[3..].Split(' ')[0] : null;
            }
            else if (language is "" or "sh" or "bash" or "shell" or "console")
            {
                yield return line;
            }
        }
    }

    private static string Resolve(string folder, string link)
    {
        List<string> parts = [.. folder.Split('/', StringSplitOptions.RemoveEmptyEntries)];
        foreach (var part in link.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part is not ['.', '.'])
            {
                parts.Add(part);
            }
            else if (parts.Count > 0)
            {
                parts.RemoveAt(parts.Count - 1);
            }
        }

        return string.Join('/', parts);
    }

    [GeneratedRegex(@"## One put[^`]*```mermaid([^`]*)```")]
    private static partial Regex PictureOfAPut();

    [GeneratedRegex(@"\bI?([A-Z][a-z]+){2,}\b")]
    private static partial Regex TypeName();

    // Links to other sites have a scheme.
    [GeneratedRegex(@"\]\((?![a-z]+:)([^()\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\[([^\]]*)\]\([^)]*\)")]
    private static partial Regex LinkedText();

    [GeneratedRegex("'[^']*'|\"[^\"]*\"")]
    private static partial Regex QuotedText();

    [GeneratedRegex(@"(^|[\s;&])#")]
    private static partial Regex ShellComment();

    [GeneratedRegex("[Ii]nvariants? (\"[^\"\n]+\"|[0-9]+)")]
    private static partial Regex CitedInvariant();
}
