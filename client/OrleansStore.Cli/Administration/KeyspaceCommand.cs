using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore keyspace</c>: administers keyspaces. Other commands select a keyspace with <c>--keyspace</c>.</summary>
internal sealed class KeyspaceCommand : CliCommand
{
    private readonly Argument<KeyspaceAction> _action = ChoiceOf<KeyspaceAction>.Argument(
        "action",
        "list: shows all keyspaces, or the named one. create: creates a keyspace, or applies the given options to an existing one. "
        + "set: changes an existing one. delete: removes one with everything in it, for good.");

    private readonly Argument<string?> _name = new("name")
    {
        Description = "The keyspace: 1 to 63 letters, digits, - and _, first a letter or digit.",
        Arity = ArgumentArity.ZeroOrOne
    };
    private readonly Option<int?> _buckets = new("--buckets")
    {
        Description = "create: how many buckets it has, for ever: a power of two, 64 by default. With 1 there is one order over all its keys.",
        HelpName = "N"
    };
    private readonly Option<string?> _primary = new("--primary")
    {
        Description = "create, set: the datacenter that leads its buckets; or ring (spread over all, as by default), here, or follow-callers.",
        HelpName = "NAME"
    };
    private readonly Option<bool> _usage = new("--usage") { Description = "list: also tells the records and bytes of each, which wakes their buckets." };
    private readonly Option<bool> _force = new("--force")
    {
        Description = "delete: does not ask its buckets, which may be lost. A transaction under way with another keyspace may then be performed in part."
    };
    private readonly PolicyOptions _policy = new();

    public KeyspaceCommand(CommandRunner runner)
        : base(
            runner,
            "keyspace",
            "Lists, creates, changes and deletes keyspaces: named sets of keys with buckets of their own. All other commands take --keyspace NAME to work in one.",
            "ostore keyspace create orders --buckets 16",
            "ostore keyspace set orders --primary dc2",
            "ostore keyspace set orders --synchronous dc1,dc2 --witness dc3",
            "ostore keyspace create sessions --default-ttl 30m --quota-bytes 2GiB --primary follow-callers",
            "ostore keyspace list --output json",
            "ostore keyspace delete orders")
    {
        Arguments.Add(_action);
        Arguments.Add(_name);
        Options.Add(_buckets);
        Options.Add(_primary);
        foreach (var option in _policy.All.Append(_usage).Append(_force))
        {
            Options.Add(option);
        }
    }

    protected override IEnumerable<string> UnusedGlobalOptions => ["--keyspace", "--namespace"];

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (action, name, buckets, primary) =
            (arguments.GetRequiredValue(_action), arguments.GetValue(_name), arguments.GetValue(_buckets), arguments.GetValue(_primary));
        var (policy, wantsUsage, isForced) = (_policy.Read(arguments), arguments.GetValue(_usage), arguments.GetValue(_force));
        if ((buckets is not null && action != KeyspaceAction.Create)
            || ((primary is not null || policy != new KeyspacePolicy()) && action is not (KeyspaceAction.Create or KeyspaceAction.Set))
            || (wantsUsage && action != KeyspaceAction.List) || (isForced && action != KeyspaceAction.Delete))
            {
            throw new UsageException(
                "--buckets goes with create, --primary and the options of a policy with create and set, --usage with list, --force with delete.");
        }

        if (action == KeyspaceAction.List)
        {
            var all = await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken);
            StoreKeyspace[] shown = name is null ? [.. all] : [all.FirstOrDefault(keyspace => keyspace.Name == name) ?? throw NotFound(name)];
            for (var i = 0; wantsUsage && i < shown.Length; i++)
            {
                shown[i] = await session.Connection.MeasureKeyspaceAsync(shown[i].Name, cancellationToken: cancellationToken);
            }

            Write(session, shown);
            return ExitCode.Ok;
        }

        if (name is null)
        {
            throw new UsageException($"Which keyspace? ostore keyspace {ChoiceOf<KeyspaceAction>.WordOf(action)} NAME");
        }

        if (action == KeyspaceAction.Delete && session.Namespace is not null)
        {
            throw new UsageException($"delete would remove all of keyspace {name}, not only a namespace. `ostore del --prefix ''` empties a namespace.");
        }

        if (action == KeyspaceAction.Set && primary is null && policy == new KeyspacePolicy())
        {
            throw new UsageException("set needs --primary or an option of the policy.");
        }

        if (action == KeyspaceAction.Delete)
        {
            var deletion = isForced
                ? session.Connection.AbandonKeyspaceAsync(name, cancellationToken: cancellationToken)
                : session.Connection.DeleteKeyspaceAsync(name, cancellationToken: cancellationToken);
            try
            {
                return await deletion ? ExitCode.Ok : throw NotFound(name);
            }
            catch (StoreException e) when (e.Code == ErrorCode.Unavailable && !isForced)
            {
                throw new StoreException(
                    e.Code, $"{e.Message} Deleting needs a majority of every bucket of {name}; where that is lost for good, add --force.", e.IsTransient, e);
            }
        }

        var options = new KeyspaceOptions { Buckets = buckets, Primary = primary, Policy = policy, MustExist = action == KeyspaceAction.Set };
        try
        {
            Write(session, [await session.Connection.CreateKeyspaceAsync(name, options, cancellationToken)]);
            return ExitCode.Ok;
        }
        catch (StoreException e) when (e.Code == ErrorCode.PreconditionFailed)
        {
            throw NotFound(name);
        }
    }

    private static StoreException NotFound(string name) => new(ErrorCode.KeyspaceNotFound, $"The store has no keyspace '{name}'.");

    private static void Write(CliSession session, StoreKeyspace[] keyspaces)
    {
        if (session.IsJson)
        {
            foreach (var keyspace in keyspaces)
            {
                session.WriteJson(json =>
                {
                    json.WriteString("name"u8, keyspace.Name);
                    json.WriteNumber("id"u8, keyspace.Id);
                    json.WriteNumber("buckets"u8, keyspace.Buckets);
                    json.WriteString("primary"u8, keyspace.Primary ?? "ring");
                    json.WriteString("state"u8, StateOf(keyspace));
                    if (keyspace.FollowsCallers)
                    {
                        json.WriteBoolean("followsCallers"u8, true);
                    }

                    keyspace.Policy.WriteTo(json);
                    if (keyspace.Usage is var (bytes, records))
                    {
                        json.WriteNumber("bytes"u8, bytes);
                        json.WriteNumber("records"u8, records);
                    }
                });
            }

            return;
        }

        var usageColumns = keyspaces.Any(static keyspace => keyspace.Usage is not null) ? 2 : 0;
        string[] usageNames = ["#records", "#bytes"];
        var table = new TextTable(["keyspace", "#buckets", "primary", "state", .. usageNames[..usageColumns], "policy"]);
        foreach (var keyspace in keyspaces)
        {
            string[] usage = [$"{keyspace.Usage?.Records}", $"{keyspace.Usage?.Bytes}"];
            table.Add(
            [
                keyspace.Name, $"{keyspace.Buckets}", KeyspaceView.Describe(keyspace.Primary, keyspace.FollowsCallers), StateOf(keyspace),
                .. usage[..usageColumns], $"{keyspace.Policy}"
            ]);
        }

        foreach (var line in table.Lines())
        {
            session.Output.WriteLine(line);
        }
    }

    private static string StateOf(StoreKeyspace keyspace) => keyspace.IsDeleting ? "deleting" : "active";
}
