using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;
using OrleansStore.Indexes;

namespace OrleansStore.Cli.Indexes;

/// <summary><c>ostore index</c>: creates, shows and repairs the indexes of collections.</summary>
internal sealed class IndexCommands : CommandGroup
{
    private readonly Argument<string> _collection = new("collection") { Description = "The name of the collection." };
    private readonly Argument<string> _index = new("index") { Description = "The name of the index." };
    private readonly Argument<string?> _prefix = new("prefix") { Description = "The start of the names. Default: all.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<string[]> _members = new("members")
    {
        Description = "One to four members as PATH:KIND, in the order in which they sort. Add :required, or =VALUE for documents that omit the member.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<bool> _unique = NewOption.Flag("--unique", "Refuse a document that has the same values as another.");
    private readonly Option<bool> _ignoreCase = NewOption.Flag("--ignore-case", "Treat texts that differ only in case as the same.");
    private readonly Option<bool> _exactCase = NewOption.Flag("--exact-case", "Read only members with exactly these names, and none in another case.");
    private readonly Option<bool> _noWait = NewOption.Flag("--no-wait", "Return while the store continues the work.");

    public IndexCommands(CommandRunner runner)
        : base(runner, "index", "Creates, shows and repairs the indexes of JSON documents.\n`ostore document` reads and changes the documents themselves.")
    {
        Add("list", "Lists collections and their indexes.", [_prefix], ListAsync, "ostore index list", "ostore index list tenants/");
        Add("show", "Shows the indexes of a collection, with their progress and problems.", [_collection], ShowAsync, "ostore index show users");
        Add(
            "create",
            "Creates an index, and waits for its build.\nThe kinds are text, number, boolean, time, duration and guid. In a path, a dot separates names, "
                + "and [] stands for each element of an array. Exits with 1 if documents do not fit the index.",
            [_collection, _index, _members, _unique, _ignoreCase, _exactCase, _noWait],
            CreateAsync,
            "ostore index create users team Team:text Joined:time",
            "ostore index create users email Email:text --unique --ignore-case",
            "ostore index create orders product 'Lines[].Product:text' Currency:text=EUR");
        Add(
            "rebuild",
            "Builds an index again, and waits for that.\nQueries of the index fail until it is ready.",
            [_collection, _index, _noWait],
            (session, arguments, token) => ChangeAsync(session, arguments, new() { Rebuild = arguments.GetRequiredValue(_index) }, token),
            "ostore index rebuild users email");
        Add(
            "verify",
            "Compares an index with the documents.\nIt lists the differences, and exits with 1 if there are any.",
            [_collection, _index],
            VerifyAsync,
            "ostore index verify users email");
        Add(
            "drop",
            "Drops an index, and keeps the documents.\nIts name cannot be used again, so that an older program does not create it again.",
            [_collection, _index, _noWait],
            (session, arguments, token) => ChangeAsync(session, arguments, new() { Drop = arguments.GetRequiredValue(_index) }, token),
            "ostore index drop users team");
    }

    private async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        List<CollectionStatus> all = [];
        string? start = null;
        do
        {
            (var found, start) = await session.Store.ListCollectionsAsync(arguments.GetValue(_prefix) ?? "", start, cancellationToken);
            all.AddRange(found);
        }
        while (start is not null);

        all.ForEach(status => session.WriteResult(CollectionJson.ToAnswer(status), ContractJson.TypeOf<CollectionAnswer>()));
        session.WriteLines(session.IsJson || all.Count == 0 ? [] : IndexText.Table(all));
        return ExitCode.Ok;
    }

    private async Task<ExitCode> ShowAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var status = await session.Store.ChangeCollectionAsync(arguments.GetRequiredValue(_collection), new CollectionChange(), cancellationToken);
        return session.WriteResult(CollectionJson.ToAnswer(status), ContractJson.TypeOf<CollectionAnswer>(), IndexText.Details(status));
    }

    private Task<ExitCode> CreateAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var members = arguments.GetRequiredValue(_members).Select(IndexSyntax.ParseMember);
        var index = new IndexDefinition(arguments.GetRequiredValue(_index), [.. members], arguments.GetValue(_unique), arguments.GetValue(_ignoreCase))
        {
            HasExactCase = arguments.GetValue(_exactCase),
        };
        IndexJson.Validate(index);
        return ChangeAsync(session, arguments, new() { Creates = true, Declare = [index] }, cancellationToken);
    }

    private async Task<ExitCode> ChangeAsync(CliSession session, ParseResult arguments, CollectionChange change, CancellationToken cancellationToken)
    {
        var (collection, name) = (arguments.GetRequiredValue(_collection), arguments.GetRequiredValue(_index));
        var status = await session.Store.ChangeCollectionAsync(collection, change, cancellationToken);
        if (change.Creates && status.Require(name).Phase == IndexPhase.Dropped)
        {
            throw CollectionSchema.NotReady(collection, name, IndexPhase.Dropped);
        }

        var index = (arguments.GetValue(_noWait) ? status : await IndexWait.UntilSettledAsync(session, session.Store, status, cancellationToken)).Require(name);
        var answer = CollectionJson.ToAnswer(index);
        session.WriteResult(answer, ContractJson.TypeOf<IndexAnswer>(), $"the index {answer.Name} is {answer.State}");
        return IndexWait.ReportFailed(session, collection, index);
    }

    private async Task<ExitCode> VerifyAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (collection, index) = (arguments.GetRequiredValue(_collection), arguments.GetRequiredValue(_index));
        var (differences, cursor) = (0L, default(string));
        do
        {
            var page = await session.Store.VerifyIndexAsync(collection, index, cursor, cancellationToken);
            Report("missing", page.Missing);
            Report("stale", page.Stale);
            cursor = page.Cursor;
        }
        while (cursor is not null);

        if (differences > 0)
        {
            session.Notify($"ostore: The index differs from {differences} documents. Run `ostore index rebuild`, and report this as a bug.");
            return ExitCode.Failed;
        }

        session.WriteLines(session.IsJson ? [] : [$"the index {index} agrees with the documents"]);
        return ExitCode.Ok;

        void Report(string entry, IEnumerable<DocumentProblem> problems)
        {
            foreach (var problem in problems)
            {
                differences++;
                session.WriteResult(new(entry, problem.Id, problem.Message), IndexOutputJson.Default.DifferenceOutput, IndexText.Line(entry, problem));
            }
        }
    }
}
