using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace OrleansStore.Architecture.Tests;

/// <summary>The list of suites is complete, and its quick tier has existing tests and uses every project of the product.</summary>
internal static class TierRule
{
    public const string ListPath = "Directory.Solution.targets";

    public static IEnumerable<string> Check(IReadOnlyList<RepositoryFile> files)
    {
        var quickParts = XDocument.Parse(files.Single(file => file.Path == ListPath).Text).Descendants("Suite")
            .ToDictionary(suite => $"OrleansStore.{suite.Attribute("Include")!.Value}", suite => suite.Attribute("Quick")?.Value ?? "");
        var projects = ProjectNode.ParseAll(files).ToDictionary(project => project.Name);
        var used = quickParts.Where(suite => suite.Value != "none" && projects.ContainsKey(suite.Key))
            .SelectMany(suite => projects[suite.Key].Reachable(projects).Keys)
            .ToHashSet();
        foreach (var (name, project) in projects)
        {
            var sources = files.Where(file => file.IsIn($"tests/{name}")).ToList();
            if (quickParts.TryGetValue(name, out var parts))
            {
                foreach (var part in parts.Split(' ').Where(part => part is not ("all" or "none") && !sources.Exists(file => Declares(file, part))))
                {
                    yield return $"{ListPath}: {name} has no class or folder '{part}'";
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

    private static bool Declares(RepositoryFile file, string name) =>
        file.Folder.EndsWith($"/{name}", StringComparison.Ordinal) || Regex.IsMatch(file.Text, $@"\bclass {name}\b");
}
