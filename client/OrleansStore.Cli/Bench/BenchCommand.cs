using System.CommandLine;
using System.Security.Cryptography;
using OrleansStore.Cli.Bench.Wire;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Records;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Bench;

/// <summary><c>ostore bench</c></summary>
internal sealed class BenchCommand : CliCommand
{
    private readonly BenchOptions _options;

    public BenchCommand(CommandRunner runner)
        : base(
            runner,
            "bench",
            "Measures the throughput and latency of a store.\n"
                + "Each caller sends one request after another. The benchmark writes keys under bench/ and deletes them at the end. "
                + "Exits with 1 if a request failed, or with 6 if no datacenter served any.",
            "ostore bench put",
            "ostore bench get --callers 1 --duration 5s",
            "ostore bench mixed --ratio 0.9 --distribution zipf --keys 1000000",
            "ostore bench cas --keys 100 --output json",
            "ostore bench put --spread first --callers 256 --value-size 1024",
            "ostore bench put --files --value-size 8388608 --callers 4 --keys 16",
            "ostore bench put --driver client --allow-errors") => _options = new BenchOptions(this);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var prefix = _options.PrefixOf(arguments, BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))));
        var plan = _options.Read(session, arguments, prefix, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        if (session.Security.Headers.Count > 0)
        {
            // The wire driver does not support custom headers.
            plan = plan with { Driver = BenchDriverKind.Client };
        }

        using var driver = CreateDriver(session, plan);
        var run = new BenchRun(plan, driver, session.Host.Time, new ProgressDisplay(session.Host));
        if (_options.IsPreloaded(arguments, plan.Mix) && await run.PreloadAsync(cancellationToken) is { } error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_options.RemovesKeys(arguments))
            {
                await RemoveKeysAsync(session, plan, prefix, cancellationToken);
            }

            throw new StoreException(
                error switch
                {
                    "outcome-unknown" => ErrorCode.OutcomeUnknown,
                    "unauthenticated" or "too-many-failures" => ErrorCode.Unauthenticated,
                    "forbidden" => ErrorCode.Forbidden,
                    _ => ErrorCode.Unavailable,
                },
                $"The keys could not be written before the measurement, because the writes kept failing with {error}.");
        }

        var result = await run.MeasureAsync(cancellationToken);
        BenchReport.Write(session, result);
        if (_options.RemovesKeys(arguments) && !result.WasUnavailable)
        {
            await RemoveKeysAsync(session, plan, prefix, cancellationToken);
        }

        if (result.WasStopped)
        {
            session.Notify("ostore: Stopped early. The results cover only the time until then.");
            return ExitCode.Failed;
        }

        if (result.WasUnavailable)
        {
            throw new StoreException(ErrorCode.Unavailable, "Nothing was measured: no request was served.");
        }

        if (result.Latency.Count == 0)
        {
            session.Notify("ostore: Nothing was measured. Run `ostore status` to see which datacenters respond.");
            return ExitCode.Failed;
        }

        return !result.HasErrors || _options.AllowsErrors(arguments) ? ExitCode.Ok : ExitCode.Failed;
    }

    // The results are already printed and remain valid, so a failure here only causes a message.
    private static async Task RemoveKeysAsync(CliSession session, BenchPlan plan, string prefix, CancellationToken cancellationToken)
    {
        session.Flush();
        var bytes = KeyText.Decode(prefix);
        var deletion = new RecordRemoval(session.Store, bytes, session.PageTimeout, key => BenchKeys.IsOne(key, bytes.Length));
        try
        {
            var running = plan.UsesFiles
                ? session.Store.Files.DeletePrefixAsync(prefix, new() { Timeout = session.PageTimeout }, cancellationToken).AsTask()
                : deletion.RunAsync(cancellationToken);
            await new ProgressDisplay(session.Host).ShowAsync("removing keys", total: null, () => deletion.Deleted, running);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException)
        {
            var command = plan.UsesFiles ? "file rm -r" : "del --prefix";
            session.Notify($"ostore: Some keys under {prefix} were not deleted. Delete them with `ostore {command} {prefix}`.");
        }
    }

    private static IBenchDriver CreateDriver(CliSession session, BenchPlan plan)
    {
        if (plan.Driver == BenchDriverKind.Client)
        {
            return new ClientDriver(plan, session.Endpoints, session.Host.Time, session.Security);
        }

        session.Host.PrepareForLoad();
        return new WireDriver(plan, session.Host.Time, session.Security);
    }
}
