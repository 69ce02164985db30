using OrleansStore.Cli.Rendering;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary>Describes collections and their indexes for people.</summary>
internal static class IndexText
{
    public static IEnumerable<string> Table(IEnumerable<CollectionStatus> collections)
    {
        var table = new TextTable("collection", "index", "state", "definition");
        foreach (var collection in collections)
        {
            if (collection.Indexes.IsEmpty)
            {
                table.Add(collection.Name, "-", collection.Stall is null ? "" : "stalled", "");
            }

            foreach (var index in collection.Indexes)
            {
                var state = CollectionJson.NameOf(index.Phase) + (collection.Stall is null ? "" : ", stalled");
                table.Add(collection.Name, index.Definition.Name, state, index.Definition.Describe());
            }
        }

        return table.Lines();
    }

    /// <summary>Returns the table of one collection, followed by its progress and its problems.</summary>
    public static IEnumerable<string> Details(CollectionStatus status)
    {
        string?[] notes =
        [
            status.MinVersion > 1 ? $"Documents must have version {status.MinVersion} or higher." : null,
            status.Progress.Total > 0 ? $"The build has visited {status.Progress.Visited} of {status.Progress.Total} documents." : null,
            status.Stall is { } stall ? $"The work on the indexes has stalled: {stall}" : null,
        ];
        return Table([status]).Concat(notes.OfType<string>().Select(TerminalText.Plain)).Concat(status.Indexes.SelectMany(Problems));
    }

    public static IEnumerable<string> Problems(IndexInfo index) => index.Problems.Select(problem => Line(index.Definition.Name, problem));

    public static string Line(string label, DocumentProblem problem) => TerminalText.Plain($"{label}: document {problem.Id}: {problem.Message}");
}
