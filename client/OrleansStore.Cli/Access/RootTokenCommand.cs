using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access root-token</c></summary>
internal sealed class RootTokenCommand : CliCommand
{
    private const string DefaultName = "root-token";
    private const int MaxFileBytes = 4096;

    private readonly Argument<string> _file = new("file") { Description = "The server's --root-token-file. By default that is root-token in its data folder." };

    public RootTokenCommand(CommandRunner runner)
        : base(
            runner,
            "root-token",
            "Prints a new root token, and writes its hash to a file of the server.\n"
                + "Run it on the server's machine, as the server's user. The token has all rights on the processes that read the file, without a restart. "
                + "It replaces an earlier root token. Delete the file once an administrator has a token.",
            "ostore access root-token data/root-token") => Arguments.Add(_file);

    protected override bool Connects => false;

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var path = arguments.GetValue(_file) is { Length: > 0 } given ? given : throw new UsageException("The name of the file is empty.");
        if (Directory.Exists(path) || Path.EndsInDirectorySeparator(path))
        {
            throw new UsageException($"{path} is a folder. Name the file, such as {Path.Combine(path, DefaultName)}.");
        }

        var isReplacing = File.Exists(path);
        if (isReplacing && Path.GetFileName(path) != DefaultName && !await HoldsHashAsync(path, cancellationToken))
        {
            throw new FailureException(new Failure(
                ExitCode.PreconditionFailed,
                "exists",
                $"{path} exists and does not hold the hash of a root token, so it was not replaced.",
                "If it is the right file, delete it first."));
        }

        var token = AccessTokens.Create();
        PrivateFile.Replace(path, $"{TokenHash.Of(token)}\n");
        session.Notify($"ostore: Wrote the token's hash to {path}{(isReplacing ? ", which ends the previous root token" : "")}. The token is shown only once.");
        return session.WriteResult(new RootTokenOutput(token, Path.GetFullPath(path)), AccessJson.Default.RootTokenOutput, token);
    }

    // An empty file is refused too, because it may be a device, or the file to which the shell redirects the token.
    private static async Task<bool> HoldsHashAsync(string path, CancellationToken cancellationToken) =>
        new FileInfo(path).Length is > 0 and <= MaxFileBytes
        && TokenHash.TryParse((await File.ReadAllTextAsync(path, cancellationToken)).AsSpan().Trim(), out _);
}
