using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary><c>ostore query</c></summary>
internal sealed class QueryCommand : CliCommand
{
    private readonly Argument<string> _collection = new("collection") { Description = "The name of the collection." };
    private readonly Argument<string> _index = new("index") { Description = "The name of the index." };
    private readonly Option<string[]> _equal = NewOption.Texts("--equal", "VALUE", "The value of the next member of the index.");
    private readonly Option<string[]> _anyOf = NewOption.Texts("--any-of", "VALUES", "Like --equal, with alternatives that are separated by commas.");
    private readonly Option<string?> _greaterThan = NewOption.Text("--greater-than", "VALUE", "An exclusive lower bound of the member after those.");
    private readonly Option<string?> _atLeast = NewOption.Text("--at-least", "VALUE", "An inclusive lower bound of that member.");
    private readonly Option<string?> _lessThan = NewOption.Text("--less-than", "VALUE", "An exclusive upper bound of that member.");
    private readonly Option<string?> _atMost = NewOption.Text("--at-most", "VALUE", "An inclusive upper bound of that member.");
    private readonly Option<string?> _startsWith = NewOption.Text("--starts-with", "TEXT", "The prefix of that member.");
    private readonly Option<string?> _notEqual = NewOption.Text("--not-equal", "VALUE", "A value that this member must not have.");
    private readonly Option<string?> _noneOf = NewOption.Text("--none-of", "VALUES", "Like --not-equal, with values that are separated by commas.");
    private readonly Option<string[]> _where = NewOption.Texts(
        "--where", "FILTER", $"A condition on any member: PATH or PATH:KIND, then {FilterSyntax.Operators}, and the value.");

    private readonly Option<bool> _descending = NewOption.Flag("--descending", "Begin with the highest values.");
    private readonly Option<int?> _limit = CountOption.CreateOptional("--limit", "Stop after this many documents. Default: no limit.", 1, int.MaxValue);
    private readonly Option<bool> _count = NewOption.Flag("--count", "Print only the number of matches.");
    private readonly ReadLevelOptions _level = new();

    public QueryCommand(CommandRunner runner)
        : base(
            runner,
            "query",
            "Finds JSON documents through an index.\nIt prints the id and the JSON of each, sorted by the members that are not fixed, and then by id. "
                + $"{IndexSyntax.Values} In a filter without a kind, it may also be a number.",
            "ostore query users team --equal blue --descending",
            "ostore query users team --any-of blue,red --at-least 2026-01-01T00:00:00Z --where 'Age>=18' --limit 20",
            "ostore query users team --none-of blue,red --where 'Status!=closed' --eventual",
            "ostore query users email --starts-with ada --output json",
            "ostore query users team --equal blue --count") =>
        this.AddAll(
        [
            _collection, _index, _equal, _anyOf, _greaterThan, _atLeast, _lessThan, _atMost, _startsWith, _notEqual, _noneOf, _where, _descending, _limit,
            _count, .. _level.All,
        ]);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (collection, query) = (arguments.GetRequiredValue(_collection), ReadQuery(arguments));
        var options = _level.Read(arguments);
        if (query.Counts)
        {
            arguments.Refuse("with --count", _descending, _limit);
            var count = (await session.Store.QueryIndexAsync(collection, query, options, cancellationToken)).Count.GetValueOrDefault();
            return session.WriteResult(new CountOutput(count, Revision: null), RecordJson.Default.CountOutput, $"{count}");
        }

        var left = (long?)arguments.GetValue(_limit) ?? long.MaxValue;
        do
        {
            query = query with { Limit = (int)Math.Min(left, ScanRequest.MaxLimit) };
            var page = await session.Store.QueryIndexAsync(collection, query, options, cancellationToken);
            foreach (var document in page.Documents)
            {
                Write(session, document);
            }

            (query, left) = (query with { Cursor = page.Cursor }, left - page.Documents.Length);
        }
        while (query.Cursor is not null && left > 0);

        return ExitCode.Ok;
    }

    private static void Write(CliSession session, StoreRecord document)
    {
        // In JSON, these characters can only stand between tokens.
        var line = Array.ConvertAll(document.Value.ToArray(), static each => each is (byte)'\r' or (byte)'\n' or (byte)'\t' ? (byte)' ' : each);
        if (session.IsJson)
        {
            session.WriteJsonLine(json => PageJson.WriteDocument(json, document with { Value = line }));
            return;
        }

        session.Output.WriteLine(TerminalText.Plain($"{DocumentIds.Of(document.Key)}  {Encoding.UTF8.GetString(line)}"));
    }

    private IndexQuery ReadQuery(ParseResult arguments)
    {
        var excluded = (arguments.GetValue(_noneOf) is { } list ? IndexSyntax.Split(list) : []).Append(arguments.GetValue(_notEqual)).OfType<string>().ToList();
        var range = new ValueCondition
        {
            NoneOf = excluded.Count == 0 ? default : ParseAll(excluded),
            GreaterThan = ReadBound(_greaterThan),
            AtLeast = ReadBound(_atLeast),
            LessThan = ReadBound(_lessThan),
            AtMost = ReadBound(_atMost),
            StartsWith = arguments.GetValue(_startsWith),
        };

        // The two options fix the members in the order in which they are given.
        var equal = arguments.Tokens.Zip(arguments.Tokens.Skip(1))
            .Where(pair => pair.First.Type == TokenType.Option && (pair.First.Value == _equal.Name || pair.First.Value == _anyOf.Name))
            .Select(pair => ParseAll(pair.First.Value == _anyOf.Name ? IndexSyntax.Split(pair.Second.Value) : [pair.Second.Value]));
        return new IndexQuery(arguments.GetRequiredValue(_index))
        {
            Equal = [.. equal],
            Range = range == new ValueCondition() ? null : range,
            Where = [.. (arguments.GetValue(_where) ?? []).Select(FilterSyntax.Parse)],
            IsDescending = arguments.GetValue(_descending),
            Counts = arguments.GetValue(_count),
        };

        JsonElement? ReadBound(Option<string?> option) => arguments.GetValue(option) is { } text ? IndexSyntax.ParseBound(text) : null;

        static ImmutableArray<JsonElement> ParseAll(List<string> values) => [.. values.Select(static value => IndexSyntax.ParseValue(value))];
    }
}
