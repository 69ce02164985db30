using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Supervision;
using OrleansStore.Client;

namespace OrleansStore.Cli.Locks;

/// <summary>The arguments that <c>lock</c> and <c>elect</c> share: the lock's name, its options, and the command to run.</summary>
internal sealed class LockArguments
{
    private static readonly LockOptions Defaults = new();

    private readonly Argument<string> _name = new("NAME")
    {
        Description = "The name of the lock, percent-encoded like a key. The lock '{order-17}' protects all keys that contain {order-17}.",
    };

    private readonly Argument<string[]> _command;
    private readonly Option<string?> _value = NewOption.Text("--value", "TEXT", "Text that identifies this holder to others. Default: HOST:PID.");
    private readonly DefaultedOption<TimeSpan> _timeToLive = DurationOption.Create(
        "--ttl",
        "How long the lock lasts after this process dies or loses its connection to the store.",
        Defaults.TimeToLive,
        StoreLimits.MinLockTimeToLive,
        StoreLimits.MaxLockTimeToLive);

    private readonly DefaultedOption<TimeSpan> _grace = DurationOption.Create(
        "--grace",
        "The time between SIGTERM and SIGKILL when the command is stopped. "
            + "If the lock cannot be renewed, this time is at most half of --ttl, and a quarter if --grace is not given.",
        StopTimes.DefaultGrace,
        TimeSpan.Zero,
        TimeSpan.FromHours(24));

    public LockArguments(Command command, bool isCommandOptional)
    {
        _command = new Argument<string[]>("COMMAND")
        {
            Description = "The program and its arguments, after --.",
            Arity = isCommandOptional ? ArgumentArity.ZeroOrMore : ArgumentArity.OneOrMore,
        };
        command.AddAll(_name, _command, _timeToLive, _grace, _value);
    }

    /// <summary>The options that apply only if the lock is taken.</summary>
    public Option[] HolderOptions => [_timeToLive, _grace, _value];

    /// <exception cref="UsageException">The text is not a valid name.</exception>
    public StoreKey ReadName(ParseResult arguments) => KeyText.Parse(arguments.GetValue(_name)!);

    public LockOptions ReadOptions(ParseResult arguments) =>
        new() { TimeToLive = _timeToLive.Read(arguments), Value = arguments.GetValue(_value) ?? Defaults.Value };

    /// <summary>Counts the last arguments that go to the command byte for byte: those of the command, if it follows <c>--</c>.</summary>
    public int CountPassedThrough(ParseResult arguments) =>
        arguments.Tokens.Any(static token => token.Type == TokenType.DoubleDash) ? arguments.GetResult(_command)?.Tokens.Count ?? 0 : 0;

    /// <summary>Returns the command, or null if none is given.</summary>
    /// <exception cref="UsageException">Some of the command's arguments were read as those of <c>ostore</c>.</exception>
    public ProtectedCommand? ReadCommand(CliSession session, ParseResult arguments)
    {
        if (arguments.GetResult(_command)?.Tokens is not [var program, ..] words)
        {
            return null;
        }

        CheckSeparation(arguments, program);
        var bytes = session.Host.RawArguments is { } raw && CountPassedThrough(arguments) > 0
            ? raw.TakeLast(words.Count)
            : words.Select(static word => Encoding.UTF8.GetBytes(word.Value));
        return new ProtectedCommand(session, [.. bytes], _timeToLive.Read(arguments), arguments.GetValue(_grace));
    }

    // Without a leading --, the parser removes the options of ostore from the command: "head -n 5" would take the lock in namespace 5.
    private static void CheckSeparation(ParseResult arguments, Token program)
    {
        var taken = arguments.Tokens.SkipWhile(each => !ReferenceEquals(each, program)).Where(static each => each.Type != TokenType.Argument);
        if (taken.FirstOrDefault() is { } token)
        {
            throw new UsageException(
                $"'{token.Value}' follows '{program.Value}', so it could belong to the command or to ostore. "
                + "Write the lock's name and options first, then --, and then the command.");
        }
    }
}
