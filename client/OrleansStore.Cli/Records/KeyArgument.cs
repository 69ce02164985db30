using System.CommandLine;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Records;

/// <summary>The key of a command: as an argument, percent-encoded, or in base64.</summary>
internal sealed class KeyArgument
{
    private readonly Argument<string?> _key = new("key") { Description = "The key. Any byte can be written as %XX. Write a percent sign as %25." };
    private readonly Option<bool> _isBase64 = NewOption.Flag("--key-base64", "Read the key as base64 or base64url.");

    /// <summary>Adds the key to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isOptional">Whether the key may be omitted.</param>
    public KeyArgument(Command command, bool isOptional = false)
    {
        _key.Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne;
        command.AddAll(_key, _isBase64);
    }

    /// <summary>Whether keys and prefixes are given in base64.</summary>
    public bool IsBase64(ParseResult arguments) => arguments.GetValue(_isBase64);

    /// <summary>Whether a key is given.</summary>
    public bool IsGiven(ParseResult arguments) => arguments.GetValue(_key) is not null;

    /// <summary>Reads the value of <c>--prefix</c>, which takes the place of the key.</summary>
    /// <exception cref="UsageException">The prefix is invalid, or a key is given too.</exception>
    public byte[] ReadPrefix(ParseResult arguments, string prefix) => IsGiven(arguments)
        ? throw new UsageException("Give either a key or --prefix, not both.")
        : RangeOptions.Bound(prefix, "--prefix", StoreLimits.MaxKeyBytes, IsBase64(arguments));

    /// <summary>Reads the key.</summary>
    /// <exception cref="UsageException">The key is invalid or missing.</exception>
    public StoreKey Read(ParseResult arguments) => arguments.GetValue(_key) is { } text
        ? KeyText.Parse(text, arguments.GetValue(_isBase64))
        : throw new UsageException("The key is missing. Give a key or --prefix.");
}
