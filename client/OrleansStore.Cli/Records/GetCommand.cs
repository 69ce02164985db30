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

    private readonly ReadLevelOptions _level = new();
    private readonly Option<ulong?> _revision = NewOption.Number<ulong>("--revision", "REVISION", "Read the record as it was at this revision of its bucket.");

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
        this.AddAll([_prefix, .. _level.All, _revision]);
    }

    /// <summary>Writes exactly the bytes of a value to standard output.</summary>
    public static async Task WriteValueAsync(CliSession session, ReadOnlyMemory<byte> value, CancellationToken cancellationToken)
    {
        await session.Host.Output.WriteAsync(value, cancellationToken);
        if (session.Host.IsOutputTerminal && !value.Span.EndsWith("\n"u8))
        {
            // On a terminal, add a newline so that the shell prompt does not follow the value on the same line.
            await session.Host.Output.WriteAsync("\n"u8.ToArray(), cancellationToken);
        }
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var level = _level.Read(arguments);
        var (consistency, maxStaleness, seen) = (level.Consistency, level.MaxStaleness, level.Seen!);
        if (arguments.GetValue(_prefix) is { } prefix)
        {
            arguments.Refuse("with --prefix, because each bucket counts its own revisions; use `ostore scan --at TIME`", _revision);
            var range = new ScanOptions { Prefix = _key.ReadPrefix(arguments, prefix), Consistency = consistency, MaxStaleness = maxStaleness, Seen = seen };
            return await new RecordListing(WithValues: true).WriteAsync(session, range, cancellationToken) > 0 ? ExitCode.Ok : ExitCode.NotFound;
        }

        var key = _key.Read(arguments);
        var revision = arguments.GetValue(_revision) is { } number ? new Revision(number) : default(Revision?);
        var options = level with { Revision = revision };
        var item = await session.Store.GetAsync(key, options, cancellationToken)
            ?? throw new FailureException(ErrorCode.NotFound, $"There is no record {KeyText.Show(key)}.");
        if (session.IsJson)
        {
            return session.WriteResult(ItemOutput.Of(item, withValue: true) with { Position = FreshnessOptions.TokenOf(seen) }, RecordJson.Default.ItemOutput);
        }

        await WriteValueAsync(session, item.Value, cancellationToken);
        return ExitCode.Ok;
    }
}
