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
    private readonly Option<string?> _prefix = NewOption.Text(
        "--prefix", "KEY", "List all records with this key prefix and the start of their values, like `ostore scan --values`.", "-p");

    private readonly Option<bool> _eventual = NewOption.Flag(
        "--eventual", "Read from the nearest datacenter, even if it is cut off from the others. The record may be out of date.");

    private readonly Option<ulong?> _revision = NewOption.Number<ulong>("--revision", "REVISION", "Read the record as it was at this revision of its bucket.");
    private readonly Option<StorePosition?> _after = FreshnessOptions.CreateAfter();
    private readonly Option<TimeSpan?> _maxStale = FreshnessOptions.CreateMaxStale();

    public GetCommand(CommandRunner runner)
        : base(
            runner,
            "get",
            "Prints the value of a record.\n"
                + "The output is exactly the bytes of the value. --output json adds the metadata. Exits with 3 if the record does not exist.",
            "ostore get greeting",
            "ostore get photos/1.jpg > 1.jpg",
            "ostore get greeting --output json",
            "ostore get greeting --eventual",
            "ostore get greeting --max-stale 5s",
            "ostore get greeting --after AQDXLBiT9mT12Kj15scv5RlVAgPMiGxh",
            "ostore get --prefix orders/")
    {
        _key = new KeyArgument(this, isOptional: true);
        this.AddAll(_prefix, _eventual, _after, _maxStale, _revision);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        // With --after, any datacenter that has reached the position may serve the read.
        var maxStaleness = arguments.GetValue(_maxStale);
        if (maxStaleness is not null && arguments.GetValue(_eventual))
        {
            throw new UsageException("--eventual accepts a record of any age, and --max-stale limits its age. Give only one of them.");
        }

        var consistency = arguments.GetValue(_eventual) || (arguments.Has(_after) && maxStaleness is null) ? ReadConsistency.Eventual
            : maxStaleness is null ? ReadConsistency.Linearizable
            : ReadConsistency.Bounded;
        var seen = arguments.GetValue(_after) ?? new StorePosition();
        if (arguments.GetValue(_prefix) is { } prefix)
        {
            arguments.Refuse("with --prefix, because each bucket counts its own revisions; use `ostore scan --at TIME`", _revision);
            var range = new ScanOptions { Prefix = _key.ReadPrefix(arguments, prefix), Consistency = consistency, MaxStaleness = maxStaleness, Seen = seen };
            return await new RecordListing(WithValues: true).WriteAsync(session, range, cancellationToken) > 0 ? ExitCode.Ok : ExitCode.NotFound;
        }

        var key = _key.Read(arguments);
        var revision = arguments.GetValue(_revision) is { } number ? new Revision(number) : default(Revision?);
        var options = new ReadOptions { Consistency = consistency, MaxStaleness = maxStaleness, Revision = revision, Seen = seen };
        var item = await session.Store.GetAsync(key, options, cancellationToken)
            ?? throw new FailureException(ErrorCode.NotFound, $"There is no record {KeyText.Show(key)}.");
        if (session.IsJson)
        {
            return session.WriteResult(ItemOutput.Of(item, withValue: true) with { Position = FreshnessOptions.TokenOf(seen) }, RecordJson.Default.ItemOutput);
        }

        await session.Host.Output.WriteAsync(item.Value, cancellationToken);
        if (session.Host.IsOutputTerminal && !item.Value.Span.EndsWith("\n"u8))
        {
            // On a terminal, add a newline so that the shell prompt does not follow the value on the same line.
            await session.Host.Output.WriteAsync("\n"u8.ToArray(), cancellationToken);
        }

        return ExitCode.Ok;
    }
}
