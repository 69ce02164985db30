using System.CommandLine;
using System.Text.Json.Serialization;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Explain;

/// <summary><c>ostore explain</c></summary>
internal sealed class ExplainCommands : CommandGroup
{
    public ExplainCommands(CommandRunner runner)
        : base(runner, "explain", "Performs one request, and prints the time of each of its hops as a tree.\nIn access mode on, it needs the right monitor.")
    {
        Subcommands.Add(new Put(runner));
        Subcommands.Add(new Get(runner));
        Subcommands.Add(new Delete(runner));
    }

    private abstract class ExplainCommand : CliCommand
    {
        private readonly KeyArgument _key;

        protected ExplainCommand(CommandRunner runner, string name, string help, params IReadOnlyList<string> examples)
            : base(runner, name, help, examples) => _key = new KeyArgument(this);

        protected sealed override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
        {
            var key = _key.Read(arguments);
            var recorder = new HopRecorder(session.Security.CreateHandler(session.Host.Time), session.Host.Time);
            session.ConnectThrough(recorder);
            try
            {
                var (exit, result) = await PerformAsync(session, key, arguments, cancellationToken);
                Print(session, result, recorder);
                return exit;
            }
            catch (StoreException) when (!session.IsJson)
            {
                // The hops of a failed request show where it was held up.
                session.WriteLines(HopTree.Lines(recorder.Hops));
                session.Flush();
                throw;
            }
        }

        /// <summary>Returns the exit code and a description of the result.</summary>
        protected abstract Task<(ExitCode, string)> PerformAsync(CliSession session, StoreKey key, ParseResult arguments, CancellationToken cancellationToken);

        protected static async Task<(ExitCode, string)> WriteAsync(
            CliSession session, StoreKey key, Func<WriteOptions, ValueTask<WriteOutcome>> write, CancellationToken cancellationToken)
        {
            var report = new WriteReport(session, key, givenId: null);
            switch (await report.RunAsync(write, cancellationToken))
            {
                case WriteOutcome.Applied { HasChanged: true, Operations: [var operation] } applied:
                    return (ExitCode.Ok, WriteReport.WithRevision($"{operation.ToString().ToLowerInvariant()} {KeyText.Show(key)}", applied));
                case WriteOutcome.Applied:
                    return NotFound(key);
                case null:
                    return (ExitCode.OutcomeUnknown, "the outcome is unknown");
                default:
                    return (ExitCode.PreconditionFailed, "a condition does not hold, and nothing changed");
            }
        }

        protected static (ExitCode, string) NotFound(StoreKey key) => (ExitCode.NotFound, $"there is no record {KeyText.Show(key)}");

        private static void Print(CliSession session, string result, HopRecorder recorder)
        {
            session.WriteResult(new ExplainOutput(result, recorder.Hops), ExplainJson.Default.ExplainOutput, [result, .. HopTree.Lines(recorder.Hops)]);
            if (recorder.LacksServerHops)
            {
                session.Notify("ostore: The server did not report its hops. In access mode on, that needs the right monitor.");
            }
        }
    }

    private sealed class Put : ExplainCommand
    {
        private readonly ValueSource _value;

        public Put(CommandRunner runner)
            : base(runner, "put", "Writes a record, and explains the request.\nIt really replaces the record.", "ostore explain put greeting hello") =>
            _value = new ValueSource(this);

        protected override async Task<(ExitCode, string)> PerformAsync(
            CliSession session, StoreKey key, ParseResult arguments, CancellationToken cancellationToken)
        {
            var value = await _value.ReadAsync(session, arguments, cancellationToken);
            return await WriteAsync(session, key, options => session.Store.PutAsync(key, value, default, null, options, cancellationToken), cancellationToken);
        }
    }

    private sealed class Get : ExplainCommand
    {
        private readonly Option<bool> _eventual = NewOption.Flag("--eventual", "Read from the nearest datacenter instead of the leader.");

        public Get(CommandRunner runner)
            : base(runner, "get", "Reads a record, and explains the request.\nIt does not print the value.", "ostore explain get greeting") =>
            Options.Add(_eventual);

        protected override async Task<(ExitCode, string)> PerformAsync(
            CliSession session, StoreKey key, ParseResult arguments, CancellationToken cancellationToken)
        {
            var options = new ReadOptions { Consistency = arguments.GetValue(_eventual) ? ReadConsistency.Eventual : ReadConsistency.Linearizable };
            return await session.Store.GetAsync(key, options, cancellationToken) is { } item
                ? (ExitCode.Ok, $"read {KeyText.Show(key)} at revision {item.Revision.Value}")
                : NotFound(key);
        }
    }

    private sealed class Delete : ExplainCommand
    {
        public Delete(CommandRunner runner)
            : base(runner, "delete", "Deletes a record, and explains the request.\nIt really deletes the record.", "ostore explain delete greeting") =>
            Aliases.Add("del");

        protected override Task<(ExitCode, string)> PerformAsync(
            CliSession session, StoreKey key, ParseResult arguments, CancellationToken cancellationToken) =>
            WriteAsync(session, key, options => session.Store.DeleteAsync(key, default, options, cancellationToken), cancellationToken);
    }
}

/// <summary>The result of <c>ostore explain</c>. Each hop follows its parent.</summary>
internal sealed record ExplainOutput(string Result, IReadOnlyList<Hop> Hops);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ExplainOutput))]
internal sealed partial class ExplainJson : JsonSerializerContext;
