using System.CommandLine;
using System.Text.Json;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Status;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore keyspace</c>: administers keyspaces. Other commands select a keyspace with <c>--keyspace</c>.</summary>
internal sealed class KeyspaceCommands : CommandGroup
{
    private readonly Argument<string> _name = new("name")
    {
        Description = "The name of the keyspace: 1 to 63 letters, digits, hyphens and underscores, starting with a letter or digit.",
    };

    private readonly Argument<string?> _listed = new("name") { Description = "Show only this keyspace.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<int?> _buckets = NewOption.Number<int>(
        "--buckets",
        "N",
        "The initial number of buckets, a power of two. With 1, all writes have a single order, and it never splits. "
            + "Default: it has 64, and uses as many as it needs.");

    private readonly Option<int?> _bucketsInUse = NewOption.Number<int>(
        "--buckets-in-use", "N", "How many of its 64 buckets a new keyspace uses at first, a power of two. Default: 1.");

    private readonly Option<string?> _primary = NewOption.Text(
        "--primary",
        "NAME",
        "The datacenter that leads the buckets. Or auto (the leaders follow a sustained load; the default for a new keyspace), ring (spread the leaders), "
            + "here (the datacenter that receives this command), or follow-callers (the datacenter that sends most requests).");

    private readonly Option<bool> _usage = NewOption.Flag("--usage", "Also show the number and size of records and files. This wakes idle buckets.");
    private readonly DestructionPrompt _prompt = new();
    private readonly Option<bool> _destroy = NewOption.Flag("--destroy-locked-files", "Delete it even if it has object lock. This needs the right admin.");
    private readonly Option<bool> _force = NewOption.Flag(
        "--force", "Delete it even if some of its buckets are lost. A running transaction that also writes to another keyspace may be applied only in part.");

    private readonly PolicyOptions _policy = new();
    private readonly KeyspaceSplit _split = new();

    public KeyspaceCommands(CommandRunner runner)
        : base(
            runner,
            "keyspace",
            "Lists, creates, changes, splits and deletes keyspaces.\n"
                + "A keyspace is a named set of keys with its own buckets. To use one in another command, pass --keyspace NAME.")
    {
        Add("list", "Lists the keyspaces with their settings.", [_listed, _usage], ListAsync, "ostore keyspace list", "ostore keyspace list orders --usage");
        Add(
            "create",
            "Creates a keyspace, or applies the given options if it already exists.",
            [_name, _buckets, _bucketsInUse, _primary, .. _policy.All],
            (session, arguments, token) => SaveAsync(session, arguments, mustExist: false, token),
            "ostore keyspace create orders --buckets 16",
            "ostore keyspace create sessions --default-ttl 30m --quota-bytes 2GiB --primary follow-callers");
        Add(
            "set",
            "Changes the primary datacenter or the policy of a keyspace.\nSettings that you do not give stay as they are.",
            [_name, _primary, .. _policy.All],
            (session, arguments, token) => SaveAsync(session, arguments, mustExist: true, token),
            "ostore keyspace set orders --primary dc2",
            "ostore keyspace set orders --split-bytes 1GiB --max-buckets 2048",
            "ostore keyspace set orders --synchronous dc1,dc2 --witness dc3");
        Add(
            "split",
            "Raises the number of buckets of a keyspace while it serves requests.\nBuckets cannot be merged again. Without --buckets, it only shows the state.",
            [_name, .. _split.Options],
            (session, arguments, token) => _split.RunAsync(session, arguments.GetRequiredValue(_name), arguments, token),
            "ostore keyspace split orders --buckets 256 --wait 5m",
            "ostore keyspace split orders");
        Add(
            "delete", "Permanently deletes a keyspace and all its records.", [_name, _force, _destroy, _prompt.Yes], DeleteAsync,
            "ostore keyspace delete orders");
    }

    private async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var all = await session.Connection.ListKeyspacesAsync(cancellationToken: cancellationToken);
        var selected = arguments.GetValue(_listed) ?? session.Keyspace;
        if (selected != arguments.GetValue(_listed) && arguments.GetValue<string?>("--keyspace") is null)
        {
            session.Notify($"ostore: {GlobalOptions.KeyspaceVariable} limits the list to {selected}. Unset it to list all keyspaces.");
        }

        StoreKeyspace[] shown = selected is { } name ? [all.FirstOrDefault(each => each.Name == name) ?? throw NotFound(name)] : [.. all];
        for (var i = 0; arguments.GetValue(_usage) && i < shown.Length; i++)
        {
            shown[i] = await session.Connection.MeasureKeyspaceAsync(shown[i].Name, cancellationToken: cancellationToken);
        }

        return Write(session, shown);
    }

    private async Task<ExitCode> SaveAsync(CliSession session, ParseResult arguments, bool mustExist, CancellationToken cancellationToken)
    {
        var (name, primary, policy) = (arguments.GetRequiredValue(_name), arguments.GetValue(_primary), _policy.Read(arguments));
        if (mustExist && primary is null && policy == new KeyspacePolicy())
        {
            throw new UsageException("There is nothing to change. Give --primary or a policy option; see `ostore keyspace set --help`.");
        }

        var options = new KeyspaceOptions
        {
            Buckets = arguments.GetValue(_buckets),
            BucketsInUse = arguments.GetValue(_bucketsInUse),
            Primary = primary,
            Policy = policy,
            MustExist = mustExist,
        };
        try
        {
            var exit = Write(session, [await session.Connection.CreateKeyspaceAsync(name, options, cancellationToken)]);
            if (!session.IsJson && policy is { SplitBytes: not null } or { MaxBuckets: not null })
            {
                session.WriteLines([KeyspaceSplit.DescribeSettings(await session.Connection.GetSplitAsync(name, cancellationToken))]);
            }

            return exit;
        }
        catch (StoreException e) when (e.Code == ErrorCode.PreconditionFailed)
        {
            throw NotFound(name);
        }
    }

    private async Task<ExitCode> DeleteAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (name, isForced) = (arguments.GetRequiredValue(_name), arguments.GetValue(_force));
        if (name != StoreKeyspace.DefaultName && _prompt.IsNeeded(session, arguments))
        {
            await DestructionPrompt.AskAsync(session, [name], "Delete it?", cancellationToken);
        }

        try
        {
            var deletion = arguments.GetValue(_destroy) ? session.Connection.DestroyKeyspaceAsync(name, isForced, cancellationToken)
                : isForced ? session.Connection.AbandonKeyspaceAsync(name, cancellationToken: cancellationToken)
                : session.Connection.DeleteKeyspaceAsync(name, cancellationToken: cancellationToken);
            return await deletion ? ExitCode.Ok : throw NotFound(name);
        }
        catch (StoreException e) when (e.Code == ErrorCode.Unavailable && !isForced)
        {
            throw new StoreException(
                e.Code, $"{e.Message} Deleting needs a majority of every bucket of {name}. If a majority is permanently lost, add --force.", e.IsTransient, e);
        }
    }

    private static StoreException NotFound(string name) => new(ErrorCode.KeyspaceNotFound, $"The store has no keyspace '{name}'.");

    private static ExitCode Write(CliSession session, StoreKeyspace[] keyspaces)
    {
        if (session.IsJson)
        {
            Array.ForEach(keyspaces, keyspace => session.WriteJson(json => WriteJson(json, keyspace)));
            return ExitCode.Ok;
        }

        var usageColumns = keyspaces.Select(static keyspace => keyspace.Usage switch { null => 0, { Files: 0 } => 2, _ => 4 }).DefaultIfEmpty().Max();
        string[] usageNames = ["#records", "#bytes", "#files", "#file bytes"];
        var table = new TextTable(["keyspace", "#buckets", "primary", "state", .. usageNames[..usageColumns], "policy"]);
        foreach (var keyspace in keyspaces)
        {
            string[] usage = [$"{keyspace.Usage?.Records}", $"{keyspace.Usage?.Bytes}", $"{keyspace.Usage?.Files}", $"{keyspace.Usage?.FileBytes}"];
            table.Add(
            [
                keyspace.Name, keyspace.BucketsInUse < keyspace.Buckets ? $"{keyspace.BucketsInUse} of {keyspace.Buckets}" : $"{keyspace.Buckets}",
                KeyspaceView.Describe(keyspace.Primary, keyspace.FollowsCallers),
                $"{StateOf(keyspace)}{(keyspace.SplittingTo is { } wanted ? $", splitting into {wanted}" : "")}", .. usage[..usageColumns], $"{keyspace.Policy}"
            ]);
        }

        session.WriteLines(table.Lines());
        return ExitCode.Ok;
    }

    // The policy writes its own members into the same object, so this is not a record.
    private static void WriteJson(Utf8JsonWriter json, StoreKeyspace keyspace)
    {
        json.WriteString("name"u8, keyspace.Name);
        json.WriteNumber("id"u8, keyspace.Id);
        json.WriteNumber("buckets"u8, keyspace.Buckets);
        if (keyspace.BucketsInUse is { } inUse)
        {
            json.WriteNumber("bucketsInUse"u8, inUse);
        }

        json.WriteString("primary"u8, keyspace.Primary ?? "ring");
        json.WriteString("state"u8, StateOf(keyspace));
        if (keyspace.FollowsCallers)
        {
            json.WriteBoolean("followsCallers"u8, true);
        }

        if (keyspace.SplittingTo is { } wanted)
        {
            json.WriteNumber("splittingTo"u8, wanted);
        }

        keyspace.Policy.WriteTo(json);
        if (keyspace.Usage is var (bytes, records))
        {
            json.WriteNumber("bytes"u8, bytes);
            json.WriteNumber("records"u8, records);
        }

        if (keyspace.Usage is { Files: > 0 } usage)
        {
            json.WriteNumber("files"u8, usage.Files);
            json.WriteNumber("fileBytes"u8, usage.FileBytes);
        }

        var held = keyspace.Usage.GetValueOrDefault();
        (string Name, long Count)[] counts = [("locks", held.Locks), ("leases", held.Leases), ("sessions", held.Sessions), ("watches", held.Watches)];
        foreach (var (name, count) in counts.Where(static each => each.Count > 0))
        {
            json.WriteNumber(name, count);
        }
    }

    private static string StateOf(StoreKeyspace keyspace) => keyspace.IsDeleting ? "deleting" : keyspace.IsRestoring ? "restoring" : "active";
}
