using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Access;

/// <summary><c>ostore access token</c>, <c>ostore access s3-key</c> and <c>ostore access credential</c></summary>
internal sealed class CredentialCommands : CommandGroup
{
    private const string S3KeyName = "s3-key";

    private readonly Argument<string> _user = new("user") { Description = "The name of the user." };
    private readonly Argument<string?> _owner = new("user") { Description = "List only those of this user.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<string> _id = new("id") { Description = "The id that the list shows." };
    private readonly Option<string?> _description = NewOption.Text("--description", "TEXT", "A note that the list shows.");
    private readonly Option<string?> _openId = NewOption.Text("--openid", "SUBJECT", "The claim sub of the user's OpenID Connect tokens.");
    private readonly Option<string?> _issuer = NewOption.Text("--issuer", "URL", "With --openid: the claim iss. Default: the server's --oidc-issuer.");
    private readonly Option<string?> _certificate = NewOption.Text("--certificate", "NAME", "The common name of the user's client certificate.");

    private readonly Option<TimeSpan?> _timeToLive = DurationOption.CreateOptional(
        "--ttl", "The time until it expires, such as 12h or 90d. Default: it does not expire.", TimeSpan.FromSeconds(1), StoreLimits.MaxTimeToLive);

    private CredentialCommands(CommandRunner runner, string name, string help)
        : base(runner, name, help)
    {
    }

    public static CredentialCommands ForTokens(CommandRunner runner)
    {
        var group = new CredentialCommands(runner, "token", "Issues, lists and revokes the tokens of users.");
        group.Add(
            "create",
            "Issues a token and prints it.\nThe store keeps only its hash, so it cannot show the token again.",
            [group._user, group._timeToLive, group._description],
            (session, arguments, token) => group.CreateAsync(session, arguments, new CredentialOptions(), token),
            "ostore access token create shop --ttl 90d --description 'web servers'");
        group.AddListAndDelete(static credential => credential.Kind == CredentialKind.Token);
        return group;
    }

    public static CredentialCommands ForS3Keys(CommandRunner runner)
    {
        var group = new CredentialCommands(runner, S3KeyName, "Issues, lists and revokes the keys with which users sign S3 requests.");
        group.Add(
            "create",
            "Issues an S3 key for the files of one keyspace, and prints it as two environment variables.\nThe store does not show the secret again.",
            [group._user, group._timeToLive, group._description],
            (session, arguments, token) => group.CreateAsync(session, arguments, new() { Kind = CredentialKind.S3Key, Keyspace = session.Keyspace }, token),
            "ostore access s3-key create shop --ttl 90d --description backups");
        group.AddListAndDelete(static credential => credential.Kind == CredentialKind.S3Key);
        return group;
    }

    public static CredentialCommands ForSubjects(CommandRunner runner)
    {
        var group = new CredentialCommands(runner, "credential", "Links OpenID subjects and client certificates to users, and lists all credentials.");
        group.Add(
            "create",
            "Lets an OpenID subject or a client certificate act as a user.",
            [group._user, group._openId, group._issuer, group._certificate, group._timeToLive, group._description],
            (session, arguments, token) => group.CreateAsync(session, arguments, group.ReadSubject(arguments), token),
            "ostore access credential create shop --certificate shop",
            "ostore access credential create shop --openid system:serviceaccount:default:shop --issuer https://kubernetes.default.svc");
        group.AddListAndDelete(static _ => true);
        return group;
    }

    private void AddListAndDelete(Func<AccessCredential, bool> isListed)
    {
        Add(
            "list",
            $"Lists the {Name}s with their ids, without secrets.",
            [_owner],
            async (session, arguments, token) =>
                AccessOutput.Write(session, (await session.Connection.Access.ListCredentialsAsync(arguments.GetValue(_owner), token)).Where(isListed)),
            $"ostore access {Name} list shop");
        Add(
            "delete",
            Name == S3KeyName
                ? "Revokes an S3 key by its id.\nThe URLs that it has signed stop working."
                : $"Revokes a {Name} by its id.\nIts running watches and lock waits end.",
            [_id],
            (session, arguments, token) =>
                AccessOutput.DeleteAsync(session, Name, arguments.GetValue(_id)!, session.Connection.Access.DeleteCredentialAsync, token),
            $"ostore access {Name} delete 5f0c2a9be1d47730");
    }

    private CredentialOptions ReadSubject(ParseResult arguments) => (arguments.GetValue(_openId), arguments.GetValue(_certificate)) switch
    {
        ({ } subject, null) => new() { Kind = CredentialKind.OpenId, Subject = subject, Issuer = arguments.GetValue(_issuer) },
        (null, _) when arguments.GetValue(_issuer) is not null => throw new UsageException("--issuer needs --openid SUBJECT."),
        (null, { } name) => new() { Kind = CredentialKind.Certificate, Subject = name },
        _ => throw new UsageException("Give either --openid or --certificate. To issue a token, use `ostore access token create`."),
    };

    private async Task<ExitCode> CreateAsync(CliSession session, ParseResult arguments, CredentialOptions options, CancellationToken cancellationToken)
    {
        options = options with { TimeToLive = arguments.GetValue(_timeToLive), Description = arguments.GetValue(_description) };
        return AccessOutput.Write(session, await session.Connection.Access.CreateCredentialAsync(arguments.GetValue(_user)!, options, cancellationToken));
    }
}
