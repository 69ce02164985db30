using System.CommandLine;
using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Processes;
using OrleansStore.Verification.Nemesis.Reports;

namespace OrleansStore.Cli.Verify;

/// <summary><c>ostore verify</c></summary>
internal sealed class VerifyCommand : CliCommand
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly VerifyOptions _options;

    public VerifyCommand(CommandRunner runner)
        : base(
            runner,
            "verify",
            "Checks that a store gives correct results while processes are killed and links fail.\n"
                + "By default it starts three temporary datacenters on this machine, and injects the faults into them. With --endpoints, it checks a running "
                + "store under load and injects no faults; it writes keys and files that start with verify- and deletes them at the end. "
                + "Exits with 0 if the history is linearizable and no acknowledged write was lost, 1 if not, and 6 if the store could not be reached.",
            "ostore verify",
            "ostore verify --duration 10m --report verify.html",
            "ostore verify --faults kill,stop,blackhole,pair --clients 128 --load half",
            "ostore verify --secure",
            "ostore verify --faults relocate --duration 2m",
            "ostore verify --silos 2 --tables --delay 20ms --duration 3m",
            "ostore verify --faults split --buckets 16 --duration 90s",
            "ostore verify --delay 80ms --jitter 10ms --faults none --rate 500",
            "ostore verify --delay 40ms --reads local --buckets 8",
            "ostore verify --endpoints http://10.0.0.1:5101,http://10.0.1.1:5101 --rate 200 --output json",
            "ostore verify --silo ./OrleansStore.Silo.dll --seed 7") => _options = new VerifyOptions(this);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var bits = RandomNumberGenerator.GetBytes(2 * sizeof(ulong));
        var plan = _options.Read(session, arguments, (BitConverter.ToUInt32(bits), BitConverter.ToUInt64(bits, sizeof(ulong))));
        if (session.Security.Headers.Count > 0 && plan.Endpoints is not null)
        {
            throw new UsageException("verify cannot send headers or a proxy login. Give it the addresses of the datacenters, not of a proxy.");
        }

        if (plan.ReportFile is { } wanted)
        {
            CheckWritable(wanted);
        }

        var report = plan.Endpoints is { } endpoints
            ? await VerifyAsync(session, plan, new AttachedCluster(endpoints), new AttachedSecurity(session.Security), cancellationToken)
            : await VerifyOwnAsync(session, plan, cancellationToken);

        // Print the verdict first, in case the page cannot be written.
        VerifyReport.Write(session, report, plan);
        if (plan.ReportFile is { } file)
        {
            await using var page = new StreamWriter(file);
            NemesisPage.Write(report, plan.Command, page);
        }

        return report.IsPassed ? ExitCode.Ok : ExitCode.Failed;
    }

    /// <summary>Checks before a long run that the report file can be written. An existing file is left unchanged.</summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The path is a folder, or writing is not permitted.</exception>
    private static void CheckWritable(string file)
    {
        var isNew = !File.Exists(file);
        File.Open(file, FileMode.OpenOrCreate, FileAccess.Write).Dispose();
        if (isNew)
        {
            File.Delete(file);
        }
    }

    private static async Task<NemesisReport> VerifyOwnAsync(CliSession session, VerifyPlan plan, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(Path.GetTempPath(), $"ostore-{plan.Run.KeyPrefix.Trim('/').Split('/')[^1]}");
        var secure = plan.IsSecure ? new SecureCluster(Path.Combine(folder, "secrets"), session.Host.Time) : null;
        secure?.Prepare();
        var options = new OwnClusterOptions
        {
            Program = plan.Silo!,
            Engine = plan.Engine,
            Folder = folder,
            Security = secure ?? ClusterSecurity.None,
            Buckets = plan.Buckets,
            Links = plan.Links,
            Silos = plan.Silos,
            UsesTables = plan.UsesTables,
            Relocates = plan.Run.Faults.SequenceEqual([FaultKind.Relocate]),
            WantsSmallDisk = plan.Run.Faults.Contains(FaultKind.DiskFull),
            WantsHungDisk = plan.Run.Faults.Contains(FaultKind.HungDisk),
            FillsMemory = plan.Run.Faults.Contains(FaultKind.MemoryFull),
            WantsSplits = plan.Run.Faults.Contains(FaultKind.Split),

            // The trash keeps a file for at least a minute, and a shorter run should not wait for that.
            WantsQuickCollection = plan.Run.Duration >= KeyspacePolicy.MinHistory,
        };
        OwnCluster? started = null;
        try
        {
            // The first signal ends the run, heals the faults and prints the report. The second ends this process at once, unless it comes from a closing
            // terminal. The started servers must not outlive the process, even if that signal arrives during the shutdown of the cluster.
            var signals = 0;
            using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, AbandonAtSecond);
            using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, AbandonAtSecond);
            using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, AbandonAtSecond);
            var random = new SplitMix64(plan.Run.Seed ^ ulong.MaxValue);
            await using var cluster = started = await OwnCluster.StartAsync(options, random, session.Host.Time);
            if (plan.Silos > 1)
            {
                RequireFaults(plan, cluster);
                session.Notify($"ostore: Starting {OwnCluster.Size * plan.Silos} silos.");
                await cluster.GrowAsync(cancellationToken);
            }

            secure?.Endpoints = cluster.Endpoints;
            return await VerifyAsync(session, plan, cluster, options.Security, cancellationToken);

            void AbandonAtSecond(PosixSignalContext signal)
            {
                if (Interlocked.Increment(ref signals) > 1 && signal.Signal != PosixSignal.SIGHUP)
                {
                    started?.Abandon();
                }
            }
        }
        catch (StoreException e)
        {
            // The session's endpoints belong to another store, so probing them would not explain why these datacenters are not ready.
            throw new FailureException(e.Code, e.Message);
        }
        catch (Win32Exception e)
        {
            throw new UsageException($"{plan.Silo} cannot be started: {e.Message}", e);
        }
    }

    private static void RequireFaults(VerifyPlan plan, IFaultTarget target)
    {
        if (plan.Run.RequiresAllFaults && plan.Run.Faults.Where(target.Omitted.ContainsKey).ToList() is { Count: > 0 } impossible)
        {
            throw new UsageException($"--faults names {FaultList.Show(impossible)}: {target.Omitted[impossible[0]]}.");
        }
    }

    private static async Task<NemesisReport> VerifyAsync(
        CliSession session, VerifyPlan plan, IFaultTarget target, ClusterSecurity security, CancellationToken cancellationToken)
    {
        RequireFaults(plan, target);
        var run = new NemesisRun(plan.Run with { Security = security }, target, session.Host.Time);
        foreach (var (kind, reason) in run.LeftOut.OrderBy(left => left.Key))
        {
            session.Notify($"ostore: Left out {FaultList.WordOf(kind)}: {reason}.");
        }

        var work = run.RunAsync(cancellationToken);
        await (session.Host.IsErrorTerminal
            ? new ProgressDisplay(session.Host).ShowPhasesAsync(() => Describe(run.Status), work)
            : LogProgressAsync(session, run, work));
        return await work;
    }

    /// <summary>Writes the state of the run at intervals, so that a log shows what a long run is doing.</summary>
    private static async Task LogProgressAsync(CliSession session, NemesisRun run, Task work)
    {
        var (time, start) = (session.Host.Time, session.Host.Time.GetTimestamp());
        while (true)
        {
            await work.WaitAsync(LogInterval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (work.IsCompleted)
            {
                return;
            }

            session.Notify($"ostore: {time.GetElapsedTime(start).TotalSeconds:0} s: {Describe(run.Status).Title}");
        }
    }

    private static (string Title, double? Share) Describe(NemesisStatus status)
    {
        var title = status.Phase switch
        {
            _ when status.Awaited is { } awaited => $"waiting for {awaited}",
            NemesisPhase.Starting => "waiting for the datacenters",
            NemesisPhase.Measuring => $"measuring the load, {status.Answered:N0} operations",
            NemesisPhase.Faults => $"{status.Answered:N0} operations{(status.Fault is null ? "" : ", " + status.Fault)}",
            NemesisPhase.Recovering => "faults are healed; waiting for all clients to recover",
            NemesisPhase.Removing => "deleting the test keys",
            NemesisPhase.Reading => "reading every key through every datacenter",
            _ => "checking the history",
        };
        return (title, status.Share);
    }
}
