using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace OrleansStore.Architecture.Tests;

/// <summary>The list of suites is complete and knows which of them have quick tests, and these use every project of the product.</summary>
internal static class TierRule
{
    public const string ListPath = "Directory.Solution.targets";
    public const string QuickTrait = "Trait(\"Category\", \"Quick\")";

    public static IEnumerable<string> Check(IReadOnlyList<RepositoryFile> files)
    {
        var suites = XDocument.Parse(files.Single(file => file.Path == ListPath).Text).Descendants("Suite")
            .ToDictionary(suite => $"OrleansStore.{suite.Attribute("Include")!.Value}", suite => suite.Attribute("HasQuickTests")?.Value != "false");
        var projects = ProjectNode.ParseAll(files).ToDictionary(project => project.Name);
        var used = suites.Where(suite => suite.Value && projects.ContainsKey(suite.Key))
            .SelectMany(suite => projects[suite.Key].Reachable(projects).Keys)
            .ToHashSet();
        foreach (var (name, project) in projects)
        {
            var sources = files.Where(file => file.IsIn($"tests/{name}")).ToList();
            if (suites.TryGetValue(name, out var isQuick))
            {
                if (isQuick != sources.Exists(file => file.Text.Contains(QuickTrait, StringComparison.Ordinal)))
                {
                    yield return isQuick
                        ? $"{name} has no quick test: give it one, or set HasQuickTests to false in {ListPath}"
                        : $"The quick tests of {name} never run: remove its HasQuickTests from {ListPath}";
                }
            }
            else if (name.EndsWith(".Tests", StringComparison.Ordinal) || sources.Exists(file => file.Name.EndsWith("Tests.cs", StringComparison.Ordinal)))
            {
                yield return $"{name} is in no tier: add it to {ListPath}";
            }
            else if (!used.Contains(name) && !Regex.IsMatch(project.Path, "^(tests|client/samples)/"))
            {
                yield return $"No suite of the quick tier uses {name}";
            }
        }
    }
}
