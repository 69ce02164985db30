using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Services;

/// <summary><c>ostore service</c>: registers and lists the instances of services.</summary>
internal sealed class ServiceCommands : CommandGroup
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly Argument<string> _name = new("name") { Description = "The name of the service." };
    private readonly Argument<string?> _optionalName = new("name") { Description = "A service. Default: all.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<string> _id = new("id") { Description = "The id of the instance, from `ostore service list NAME`." };
    private readonly Option<string?> _node = NewOption.Text("--node", "NAME", "The node of an instance that was registered through the Consul API.");
    private readonly Option<bool> _end = NewOption.Flag("--end", "Put the instance back into service.");
    private readonly Option<string?> _reason = NewOption.Text("--reason", "TEXT", "A description for other operators.");
    private readonly Option<int?> _count = CountOption.CreateOptional("--count", "Stop after this many changes. Default: no limit.", 1, int.MaxValue);
    private readonly RegistrationOptions _registration = new();

    public ServiceCommands(CommandRunner runner)
        : base(runner, "service", "Registers the instances of services, and shows their health.\nThe Consul API of the store has the same services.")
    {
        Add(
            "register",
            "Registers an instance, or replaces it.\nWith --ttl, the command sends heartbeats until you stop it, and then deregisters the instance. "
                + "--http and --tcp need a store that runs with --check-networks.",
            [_name, .. _registration.Symbols],
            RegisterAsync,
            "ostore service register orders 10.0.0.7:8080 --tag blue",
            "ostore service register orders 10.0.0.7:8080 --http http://10.0.0.7:8080/health --deregister-after 1h",
            "ostore service register orders 10.0.0.7:8080 --ttl 10s");
        Add("deregister", "Removes an instance.", [_name, _id, _node], DeregisterAsync, "ostore service deregister orders 10.0.0.7:8080");
        Add(
            "maintenance",
            "Takes an instance out of service, whatever its checks say.",
            [_name, _id, _node, _reason, _end],
            SetMaintenanceAsync,
            "ostore service maintenance orders 10.0.0.7:8080 --reason 'new disk'",
            "ostore service maintenance orders 10.0.0.7:8080 --end");
        Add("list", "Lists the services, or the instances of one.", [_optionalName], ListAsync, "ostore service list", "ostore service list orders");
        Add(
            "watch",
            "Prints the list now, and again after each change.\nIf a datacenter fails, the watch continues through another one.",
            [_optionalName, _count],
            WatchAsync,
            "ostore service watch orders --output json");
    }

    /// <summary>Reports failing heartbeats until the command is stopped.</summary>
    private static async Task<ExitCode> KeepRegisteredAsync(CliSession session, ServiceRegistration registration, CancellationToken cancellationToken)
    {
        var live = await session.Connection.Services.KeepRegisteredAsync(registration, cancellationToken);
        await using (live)
        {
            session.Notify($"Registered {registration.Id} as an instance of {registration.Name}. Sending heartbeats until you stop the command.");
            for (StoreException? reported = null; !cancellationToken.IsCancellationRequested;)
            {
                await Task.Delay(ReportInterval, session.Host.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (live.LastError is var error && error?.Code != reported?.Code)
                {
                    session.Notify(error is null ? "The heartbeats have resumed." : $"{error.Message} Still trying.");
                    reported = error;
                }
            }
        }

        return live.LastError is { } failure ? throw failure : ExitCode.Ok;
    }

    private async Task<ExitCode> RegisterAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var registration = _registration.Read(arguments.GetRequiredValue(_name), arguments);
        if (registration.TimeToLive is not null)
        {
            return await KeepRegisteredAsync(session, registration, cancellationToken);
        }

        await session.Connection.Services.RegisterAsync(registration, cancellationToken);
        return ExitCode.Ok;
    }

    private async Task<ExitCode> DeregisterAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, id) = (arguments.GetRequiredValue(_name), arguments.GetRequiredValue(_id));
        return await session.Connection.Services.DeregisterAsync(name, id, arguments.GetValue(_node), cancellationToken)
            ? ExitCode.Ok
            : throw NotFound(name, id);
    }

    private async Task<ExitCode> SetMaintenanceAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, id, ends) = (arguments.GetRequiredValue(_name), arguments.GetRequiredValue(_id), arguments.GetValue(_end));
        arguments.Refuse("with --end", ends ? [_reason] : []);
        return await session.Connection.Services.SetMaintenanceAsync(name, id, !ends, arguments.GetValue(_reason), arguments.GetValue(_node), cancellationToken)
            ? ExitCode.Ok
            : throw NotFound(name, id);
    }

    private async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var services = session.Connection.Services;
        if (arguments.GetValue(_optionalName) is not { } name)
        {
            var all = await services.RunAsync(ServiceCalls.List(index: null), cancellationToken);
            return session.WriteResult(all, ContractJson.TypeOf<ServicesAnswer>(), ServiceText.Table(all));
        }

        var one = await services.RunAsync(ServiceCalls.Get(name, index: null), cancellationToken);
        return session.WriteResult(one, ContractJson.TypeOf<ServiceAnswer>(), ServiceText.Table(one));
    }

    private Task<ExitCode> WatchAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        return arguments.GetValue(_optionalName) is { } name
            ? FollowAsync(index => ServiceCalls.Get(name, index), static answer => answer.Index, ServiceText.Table)
            : FollowAsync(ServiceCalls.List, static answer => answer.Index, ServiceText.Table);

        async Task<ExitCode> FollowAsync<T>(Func<ulong?, JsonCall<T>> query, Func<T, ulong> indexOf, Func<T, IEnumerable<string>> describe)
        {
            var (left, isInterrupted) = ((long?)arguments.GetValue(_count) ?? long.MaxValue, false);
            await foreach (var answer in session.Connection.Services.FollowAsync(query, indexOf, ReportOutage, cancellationToken))
            {
                isInterrupted = false;
                session.WriteResult(answer, ContractJson.TypeOf<T>(), [.. describe(answer), ""]);
                session.Flush();
                if (left-- == 0)
                {
                    break;
                }
            }

            return ExitCode.Ok;

            void ReportOutage(StoreException outage)
            {
                if (!isInterrupted)
                {
                    session.Notify($"{outage.Message} Still trying; changes are delayed until then.");
                    isInterrupted = true;
                }
            }
        }
    }

    private static FailureException NotFound(string name, string id) => new(
        ErrorCode.NotFound, $"The service {name} has no instance {id}.", $"See `ostore service list {name}`. If it shows a node, pass that with --node.");
}
