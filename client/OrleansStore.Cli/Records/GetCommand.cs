using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore get</c></summary>
internal sealed class GetCommand : CliCommand
{
    private readonly KeyArgument _key;
    private readonly Option<string?> _prefix = new("--prefix", "-p")
    {
        Description = "All records whose keys begin with this, percent-encoded, with the beginning of their values, as scan --values lists them.",
        HelpName = "KEY"
    };
    private readonly Option<bool> _eventual = new("--eventual")
    {
        Description = "Take what the datacenter at hand has: it may be old, and is served also where that datacenter is cut off.",
    };

    private readonly Option<ulong?> _revision = new("--revision")
    {
        Description = "The record as it was after this revision of its bucket, as answers name it.",
        HelpName = "REVISION"
    };

    private readonly PositionOption _after;
    private readonly StalenessOption _staleness;

    public GetCommand(CommandRunner runner)
        : base(
            runner,
            "get",
            "Writes the value of a record to standard output, byte by byte and nothing else; with --output json, with all that is known of it.",
            "ostore get greeting",
            "ostore get photos/1.jpg > 1.jpg",
            "ostore get greeting --output json",
            "ostore get greeting --eventual",
            "ostore get greeting --max-stale 5s",
            "ostore get greeting --after AQDw7Qe9",
            "ostore get --prefix orders/")
    {
        _key = new KeyArgument(this, isOptional: true);
        Options.Add(_prefix);
        Options.Add(_eventual);
        _after = new PositionOption(this);
        _staleness = new StalenessOption(this);
        Options.Add(_revision);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        // With --after, any datacenter that has reached the position may serve the read.
        var maxStaleness = _staleness.Read(arguments);
        if (maxStaleness is not null && arguments.GetValue(_eventual))
        {
            throw new UsageException("--eventual accepts a record of any age, and --max-stale limits its age. Give only one of them.");
        }

        var consistency = arguments.GetValue(_eventual) || (_after.IsGiven(arguments) && maxStaleness is null) ? ReadConsistency.Eventual
            : maxStaleness is null ? ReadConsistency.Linearizable
            : ReadConsistency.Bounded;
        var seen = _after.Read(arguments);
        if (arguments.GetValue(_prefix) is { } prefix)
        {
            if (_key.IsGiven(arguments))
            {
                throw new UsageException("A key and a --prefix are given; give only one of them.");
            }

            arguments.Refuse("with --prefix, because each bucket counts its own revisions; use `ostore scan --at TIME`", _revision);
            var range = new ScanOptions
            {
                Prefix = RangeOptions.Bound(prefix, "--prefix", StoreLimits.MaxKeyBytes, _key.IsBase64(arguments)),
                Consistency = consistency,
                MaxStaleness = maxStaleness,
                Seen = seen,
            };
            return await new RecordListing(WithValues: true).WriteAsync(session, range, cancellationToken) > 0 ? ExitCode.Ok : ExitCode.NotFound;
        }

        var key = _key.Read(arguments);
        var revision = arguments.GetValue(_revision) is { } number ? new Revision(number) : default(Revision?);
        var options = new ReadOptions { Consistency = consistency, MaxStaleness = maxStaleness, Revision = revision, Seen = seen };
        var item = await session.Store.GetAsync(key, options, cancellationToken);
        if (item is null)
        {
            throw new FailureException(new Failure(ExitCode.NotFound, Failures.NameOf(ErrorCode.NotFound), $"There is no record {KeyText.Show(key)}."));
        }

        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                ItemJson.Write(json, item, withValue: true);
                PositionOption.Write(json, seen);
            });
        }
        else
        {
            await session.Host.Output.WriteAsync(item.Value, cancellationToken);
            if (session.Host.IsOutputTerminal && !item.Value.Span.EndsWith("\n"u8))
            {
                // On a terminal, add a newline so that the shell prompt does not follow the value on the same line.
                await session.Host.Output.WriteAsync("\n"u8.ToArray(), cancellationToken);
            }
        }

        return ExitCode.Ok;
    }
}
