using System.CommandLine;
using OrleansStore.Cli.Keys;

namespace OrleansStore.Cli.Records;

/// <summary>The key of a command: as an argument, percent-encoded, or in base64.</summary>
internal sealed class KeyArgument
{
    private readonly Argument<string?> _key = new("key")
    {
        Description = "The key, percent-encoded: %2F is a slash, %25 a percent sign, %00 a byte 0; all else stands for itself.",
    };

    private readonly Option<bool> _isBase64 = new("--key-base64") { Description = "The key is given in base64 (or base64url)." };

    /// <summary>Adds the key to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isOptional">Whether the key may be omitted.</param>
    public KeyArgument(Command command, bool isOptional = false)
    {
        _key.Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne;
        command.Arguments.Add(_key);
        command.Options.Add(_isBase64);
    }

    /// <summary>Whether keys and prefixes are given in base64.</summary>
    public bool IsBase64(ParseResult arguments) => arguments.GetValue(_isBase64);

    /// <summary>Whether a key is given.</summary>
    public bool IsGiven(ParseResult arguments) => arguments.GetValue(_key) is not null;

    /// <summary>Reads the key.</summary>
    /// <exception cref="UsageException">The key is invalid or missing.</exception>
    public StoreKey Read(ParseResult arguments) => arguments.GetValue(_key) is { } text
        ? KeyText.Parse(text, arguments.GetValue(_isBase64))
        : throw new UsageException("Required argument 'key' missing; only --prefix works without one.");
}
