using OrleansStore.Cli;
using OrleansStore.Cli.Supervision;

if (args is [Supervisor.Argument, var requests, var reports])
{
    return Supervisor.Run(requests, reports);
}

using var signals = new StopSignals();
return await CliApplication.RunAsync(args, CliHost.OfProcess(args, signals), signals.Token);
