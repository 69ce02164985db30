using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>Finds the values that a document has for the members of an index. This is a stored format.</summary>
/// <remarks>An array gives a row for each element. Members of one array stay together by element, and those of different arrays are crossed.</remarks>
internal sealed class IndexRows
{
    private readonly ImmutableArray<IndexMember> _members;
    private readonly Node _root;
    private readonly Func<string, JsonElement, JsonElement> _find;

    /// <param name="members">The members.</param>
    /// <param name="hasExactCase">As <see cref="IndexDefinition.HasExactCase"/>.</param>
    public IndexRows(ImmutableArray<IndexMember> members, bool hasExactCase = false)
    {
        _members = members;
        _find = (name, parent) => DocumentJson.Find(parent, name, hasExactCase);
        _root = CreateNode("", [.. Enumerable.Range(0, members.Length)], depth: 0);
    }

    /// <summary>Passes each row to a function, until that returns false. An undefined element stands for null, and the array is reused.</summary>
    /// <returns>Why the document does not have the shape of the paths; null if it does.</returns>
    public string? Visit(JsonElement document, Func<JsonElement[], bool> accept)
    {
        var walk = new Walk(_members, document, _find, accept);
        walk.Continue(new Pending(_root, document, Omitted: 0, Next: null));
        return walk.Problem;
    }

    private Node CreateNode(string name, int[] members, int depth) => new(
        name,
        members,
        [.. members.Where(member => _members[member].Path.Length == depth)],
        [.. members.Where(member => _members[member].Path.Length > depth).GroupBy(member => _members[member].Path[depth])
            .Select(same => CreateNode(same.Key, [.. same], depth + 1))]);

    /// <summary>A name in the paths, with all members that pass through it, those that end there, and the names that follow.</summary>
    private sealed record Node(string Name, int[] Members, int[] Ends, Node[] Children);

    /// <summary>A list of the values that the current row has yet to visit, each with the number of omitted names that lead to it.</summary>
    private sealed record Pending(Node Node, JsonElement Value, int Omitted, Pending? Next);

    private sealed class Walk(
        ImmutableArray<IndexMember> members, JsonElement document, Func<string, JsonElement, JsonElement> find, Func<JsonElement[], bool> accept)
    {
        private readonly JsonElement[] _row = new JsonElement[members.Length];
        private readonly ElementCache<string, JsonElement> _found = new(document, find);

        public string? Problem { get; private set; }

        /// <returns>False if the walk has ended.</returns>
        public bool Continue(Pending? pending)
        {
            if (pending is null)
            {
                return accept(_row);
            }

            var (node, value, omitted, next) = pending;
            foreach (var member in node.Ends)
            {
                var isOmitted = omitted > 0 && omitted <= members[member].Levels;
                _row[member] = isOmitted ? members[member].Default ?? default : value;
                if (isOmitted && members[member].IsRequired)
                {
                    return Fail($"It lacks the required member {members[member]}.");
                }
            }

            var (isNull, elements) = (value.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined, default(Node));
            foreach (var child in node.Children)
            {
                var isArray = child.Name == IndexMember.Elements;
                if (!isNull && value.ValueKind != (isArray ? JsonValueKind.Array : JsonValueKind.Object))
                {
                    return Fail($"It does not have the shape of the path {members[child.Members[0]]}.");
                }

                if (isArray && !isNull && value.GetArrayLength() > 0)
                {
                    elements = child;
                }
                else
                {
                    var found = isNull || isArray ? default : _found.Get(child.Name, value);
                    var isOmitted = omitted > 0 || (!isNull && !isArray && found.ValueKind == JsonValueKind.Undefined);
                    next = new Pending(child, found, isOmitted ? omitted + 1 : 0, next);
                }
            }

            return elements is null ? Continue(next) : ContinueWithEach(elements, value, next);
        }

        private bool ContinueWithEach(Node elements, JsonElement array, Pending? next) =>
            array.EnumerateArray().All(element => Continue(new Pending(elements, element, Omitted: 0, next)));

        private bool Fail(string problem)
        {
            Problem = problem;
            return false;
        }
    }
}
