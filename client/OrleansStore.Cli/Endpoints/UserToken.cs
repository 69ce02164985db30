using OrleansStore.Client.Credentials;

namespace OrleansStore.Cli.Endpoints;

/// <summary>The token of the command's user. If it comes from a file, the file is read again whenever the client asks for a token.</summary>
internal sealed class UserToken
{
    private UserToken(string value, string source, string? path) => (Value, Source, Path) = (value, source, path);

    /// <summary>The token at the start of the command.</summary>
    public string Value { get; }

    /// <summary>The option or variable that gave it.</summary>
    public string Source { get; }

    /// <summary>The absolute path of its file, or null if it cannot be read again.</summary>
    public string? Path { get; }

    /// <exception cref="UsageException">The text cannot be a token.</exception>
    public static UserToken FromText(string text, string source) => new(Check(text, source), source, path: null);

    /// <exception cref="UsageException">The content cannot be a token.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static UserToken FromFile(string path, string source)
    {
        if (AccessTokens.IsToken(path.AsSpan().Trim()))
        {
            // The message of a missing file would show the token.
            throw new UsageException($"{source} takes the path of a file, but it was given a token.");
        }

        var file = SecretFile.Read(path, source);
        return new(Check(file.Text, $"{path} ({source})"), source, file.LastingPath);
    }

    /// <summary>Creates the token provider for one client.</summary>
    public Func<CancellationToken, ValueTask<string>> CreateProvider()
    {
        var calls = 0;
        return _ => new(Path is null || calls++ == 0 ? Value : FromFile(Path, Source).Value);
    }

    private static string Check(string text, string source) =>
        TokenSource.FindDefect(text) is { } defect ? throw new UsageException($"The token in {source} {defect}.")
        : TokenHash.TryParse(text.AsSpan().Trim(), out _) ? throw new UsageException(
            $"{source} holds the hash that the server reads, not a token. Use the token that `ostore access root-token` printed.")
        : text.Trim();
}
