using System.Globalization;
using System.Text;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Processes;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Supervision;
using OrleansStore.Client;

namespace OrleansStore.Cli.Locks;

/// <summary>A command that runs while this process holds a lock. The lock protects the writes that the command makes with <c>ostore</c>.</summary>
/// <param name="session">The store, and the destination of messages.</param>
/// <param name="arguments">The program and its arguments.</param>
/// <param name="timeToLive">The lock's time to live.</param>
/// <param name="grace">The time between SIGTERM and SIGKILL, or null for the default.</param>
internal sealed class ProtectedCommand(CliSession session, IReadOnlyList<byte[]> arguments, TimeSpan timeToLive, TimeSpan? grace)
{
    /// <summary>The variable with the fencing token of the innermost lock, for changes outside the store.</summary>
    public const string FenceVariable = "OSTORE_FENCE";

    private readonly StopTimes _times = StopTimes.For(timeToLive, grace);

    // SIGKILL is sent this long before the lock can expire, because processes do not disappear instantly.
    private readonly TimeSpan _killMargin = timeToLive / 20;

    // How often the lock is checked for a renewal that the supervisor must learn of.
    private readonly TimeSpan _checkInterval = TimeSpan.FromMilliseconds(Math.Min(timeToLive.TotalMilliseconds / 50, 500));

    /// <summary>Runs the command. When this returns, none of its processes is left, so the lock may be released.</summary>
    /// <param name="supervisor">A supervisor that has not run a command yet.</param>
    /// <param name="held">The lock.</param>
    /// <param name="cancellationToken">Stops the command.</param>
    /// <returns>The command's exit code, or null if it was stopped because the lock was lost or about to expire.</returns>
    /// <exception cref="FailureException">The command cannot be started, or the supervisor died.</exception>
    public async Task<ExitCode?> RunAsync(SupervisorProcess supervisor, StoreLock held, CancellationToken cancellationToken)
    {
        await supervisor.Ready.WaitAsync(cancellationToken);

        // After a slow answer too little time may be left to start. The next renewal is then already under way.
        while (held.TimeLeft <= _killMargin + _times.ExpiryGrace + _checkInterval && !held.HandleLostToken.IsCancellationRequested)
        {
            await Task.Delay(_checkInterval, cancellationToken);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (held.HandleLostToken.IsCancellationRequested)
        {
            return null;
        }

        session.Host.OnCommandRunning(true);
        try
        {
            return Report(await SuperviseAsync(supervisor, held, cancellationToken));
        }
        finally
        {
            await supervisor.KillAsync();
            session.Host.OnCommandRunning(false);
        }
    }

    private Dictionary<string, string?> CreateVariables(StoreLock held)
    {
        // The command acts as the same user on the same store, even if this process got its credential from options.
        var variables = new Dictionary<string, string?>(session.Security.Variables)
        {
            [GlobalOptions.LockVariable] = session.Host.Variable(GlobalOptions.LockVariable) is { Length: > 0 } outer ? $"{outer},{held.Token}"
                : $"{held.Token}",
            [FenceVariable] = held.FencingToken.ToString(CultureInfo.InvariantCulture),
            [GlobalOptions.EndpointsVariable] = string.Join(',', session.Endpoints),
        };
        if (session.Keyspace is { } keyspace)
        {
            variables[GlobalOptions.KeyspaceVariable] = keyspace;
        }

        return variables;
    }

    private List<byte[]> CreateEnvironment(StoreLock held)
    {
        var variables = CreateVariables(held);
        return
        [
            .. ProcessText.ReadEnvironment().Where(entry => !variables.ContainsKey(Encoding.UTF8.GetString(entry).Split('=')[0])),
            .. variables.Where(static variable => variable.Value is not null)
                .Select(static variable => Encoding.UTF8.GetBytes($"{variable.Key}={variable.Value}")),
        ];
    }

    // The clock is read first, so that a pause between the two readings makes the deadline earlier and not later.
    private TimeSpan DeadlineOf(StoreLock held) => MachineClock.Now + held.TimeLeft - _killMargin;

    private async Task<CommandResult?> SuperviseAsync(SupervisorProcess supervisor, StoreLock held, CancellationToken cancellationToken)
    {
        var deadline = DeadlineOf(held);
        supervisor.Launch(new CommandLaunch(arguments, CreateEnvironment(held), _times, deadline));
        var isStopping = false;
        while (!supervisor.Result.IsCompleted && !held.HandleLostToken.IsCancellationRequested)
        {
            if (cancellationToken.IsCancellationRequested && !isStopping)
            {
                isStopping = true;
                supervisor.Request(SupervisorRequest.Stop);
            }

            if (DeadlineOf(held) is var renewed && renewed > deadline + _checkInterval)
            {
                supervisor.Renew(deadline = renewed);
            }

            using var wake = CancellationTokenSource.CreateLinkedTokenSource(held.HandleLostToken, isStopping ? CancellationToken.None : cancellationToken);
            await Task.WhenAny(supervisor.Result, Task.Delay(_checkInterval, wake.Token));
        }

        if (!supervisor.Result.IsCompleted)
        {
            supervisor.Request(SupervisorRequest.LockLost);
        }

        return await supervisor.Result;
    }

    private ExitCode? Report(CommandResult? result)
    {
        if (result is null)
        {
            throw new FailureException(new Failure(ExitCode.Failed, "command", "The process that supervises the command died, so the command was killed."));
        }

        if (result.StartError is { } error)
        {
            var program = Encoding.UTF8.GetString(arguments[0]);
            throw new FailureException(new Failure((ExitCode)result.ExitCode, "command", $"'{program}' cannot be run: {error}."));
        }

        if (result.Cause == StopCause.BackgroundProcesses)
        {
            session.Notify("ostore: The command left background processes running. They were stopped before the lock was released.");
        }

        if (result.KilledAfter is { } time)
        {
            var advice = time < _times.Grace ? "The lock did not last for the whole grace time; see --ttl." : "Use --grace to allow more time.";
            session.Notify($"ostore: Processes of the command were killed because they had not stopped after {DurationOption.Show(time)}. {advice}");
        }

        return result.Cause == StopCause.LockLost ? null : (ExitCode)result.ExitCode;
    }
}
