using System.CommandLine;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Access;

/// <summary>The options that name the rights of a role.</summary>
internal sealed class RightOptions
{
    private readonly (Option<string[]> Option, KeyRights Right)[] _keys =
    [
        (NewOption.Texts("--read", "PREFIX", "Read and watch the keys with this prefix in --keyspace, which may be '*' for all. '' means all keys."),
            KeyRights.Read),
        (NewOption.Texts("--write", "PREFIX", "Read, watch and change the keys with this prefix."), KeyRights.Write),
        (NewOption.Texts("--lock", "PREFIX", "Use the locks whose names have this prefix."), KeyRights.Lock),
        (NewOption.Texts("--enqueue", "PREFIX", "Add jobs without ids to the queues with this prefix, such as 'mails/'. It shows no job."), KeyRights.Enqueue),
    ];

    private readonly Option<string[]> _store = NewOption.Texts("--right", "RIGHT", $"A right for the whole store: {StoreRightNames}.");

    public static string StoreRightNames => string.Join(", ", AccessNames.Of((StoreRights)~0));

    public IEnumerable<Symbol> All => [.. _keys.Select(static each => each.Option), _store];

    /// <summary>Returns the stored form of a key or prefix from the command line, which includes the namespace.</summary>
    public static byte[] ReadPrefix(CliSession session, string text) => [.. session.Namespace is { } space ? space.Prefix.Span : [], .. KeyText.Decode(text)];

    /// <summary>Returns a role with the given rights.</summary>
    /// <exception cref="UsageException">A right or prefix is invalid.</exception>
    public AccessRole Read(string name, CliSession session, ParseResult arguments)
    {
        var role = new AccessRole(name)
        {
            Rights = (arguments.GetValue(_store) ?? []).SelectMany(static text => text.Split(','))
                .Aggregate(StoreRights.None, static (all, each) => all | Parse(each)),
            Rules =
            [
                .. _keys.SelectMany(each => (arguments.GetValue(each.Option) ?? []).Select(
                    prefix => new AccessRule(session.Keyspace ?? StoreKeyspace.DefaultName, ReadRulePrefix(session, each.Option, prefix), each.Right))),
            ],
        };
        var isNarrowed = session.Namespace is not null || arguments.GetValue<string?>("--keyspace") is not null;
        return isNarrowed && role.Rights != StoreRights.None && role.Rules.IsEmpty
            ? throw new UsageException("--right gives a right for the whole store, which --keyspace and --namespace cannot limit. Nothing changed.")
            : role;
    }

    // A rule for the literal prefix "app/*" would be accepted and match nothing.
    private static byte[] ReadRulePrefix(CliSession session, Option option, string text) => text.EndsWith('*')
        ? throw new UsageException($"{option.Name} takes a prefix, not a pattern. Use '{text.TrimEnd('*')}', or write a literal * as %2A.")
        : ReadPrefix(session, text);

    private static StoreRights Parse(string text) => AccessNames.ParseStoreRights([text], pointer: null) is not StoreRights.None and var right
        ? right
        : throw new UsageException(
            $"--right is '{text}'; it must be one of {StoreRightNames}. For keys, use --read, --write, --lock or --enqueue with a prefix.");
}
