using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Mirror.Sources;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Mirror;

/// <summary><c>ostore mirror</c></summary>
internal sealed class MirrorCommand : CliCommand
{
    private const string UserVariable = "OSTORE_FROM_USER";
    private const string TokenVariable = "OSTORE_FROM_TOKEN";

    private readonly Option<string?> _from = NewOption.Text(
        "--from", "URL", "The source: etcd://HOST:PORT or consul://HOST:PORT. Separate several members with commas. For TLS, use etcd+https or consul+https.");

    private readonly Option<string?> _prefix = NewOption.Text("--prefix", "KEY", "Only keys with this prefix, percent-encoded.", "-p");
    private readonly Option<bool> _once = NewOption.Flag("--once", "Copy, compare and exit, without following. Exits with 1 if the two sides differ.");
    private readonly Option<bool> _compare = NewOption.Flag("--compare", "Only list the keys that differ, and change nothing. Exits with 1 if there are any.");
    private readonly Option<bool> _overwrite = NewOption.Flag("--overwrite", "Also replace and delete the records of the prefix that no mirror wrote.");
    private readonly Option<string?> _user = NewOption.Text(
        "--from-user", "NAME:PASSWORD", $"The user of etcd. Default: {UserVariable}, which keeps the password out of the process list.");

    private readonly Option<string?> _token = NewOption.Text(
        "--from-token", "TOKEN", $"The ACL token of Consul. Default: {TokenVariable}, which keeps it out of the process list.");

    private readonly Option<string?> _authorities = NewOption.Text("--from-ca", "PATH", "For the source, trust only the authorities in this PEM file.");
    private readonly Option<string?> _certificate = NewOption.Text("--from-cert", "PATH", "A PEM file with the client certificate for the source.");
    private readonly Option<string?> _key = NewOption.Text("--from-key", "PATH", "A PEM file with the private key of --from-cert.");

    public MirrorCommand(CommandRunner runner)
        : base(
            runner,
            "mirror",
            "Copies the keys of a running etcd or Consul, and follows their changes until you stop it.\n"
                + "The target is the keyspace etcd or consul, unless --keyspace names another. It is created if it is missing. "
                + "The source is only read. The mirror stops when another client writes to the target.",
            "ostore mirror --from etcd://10.0.0.1:2379,10.0.0.2:2379",
            "ostore mirror --from etcd+https://10.0.0.1 --from-ca ca.crt --from-cert client.crt --from-key client.key --once",
            "ostore mirror --from consul://10.0.0.1:8500 --prefix config/ --keyspace settings --compare") =>
        this.AddAll(_from, _prefix, _once, _compare, _overwrite, _user, _token, _authorities, _certificate, _key);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var address = SourceAddress.Parse(arguments.GetValue(_from) ?? throw new UsageException("Name the source with --from, such as etcd://10.0.0.1:2379."));
        var prefix = arguments.GetValue(_prefix) is { Length: > 0 } text ? KeyText.Parse(text).Bytes : default;
        arguments.Refuse("with --compare", arguments.GetValue(_compare) ? [_once, _overwrite] : []);
        arguments.Refuse($"because --from does not begin with {address.System}+https://", address.UsesTls ? [] : [_authorities, _certificate, _key]);
        arguments.Refuse($"for {address.System}", address.System == SourceAddress.Etcd ? _token : _user);

        using var connection = new SourceConnection(address.Members, SecurityOptions.ReadCertificates(arguments, _authorities, _certificate, _key));
        IMirrorSource source = address.System == SourceAddress.Etcd
            ? new EtcdSource(connection, KeyRange.Of(NamespaceId.Default, prefix), address.Guard(ReadLogin(session, arguments)))
            : new ConsulSource(connection, prefix, address.Guard(ReadToken(session, arguments)), session.Host.Time);
        var target = new MirrorTarget(session, session.Keyspace ?? address.System, prefix);
        try
        {
            return await (arguments.GetValue(_compare)
                ? MirrorCheck.RunAsync(session, source, target, cancellationToken)
                : new MirrorRun(session, source, target) { Overwrites = arguments.GetValue(_overwrite), Follows = !arguments.GetValue(_once) }
                    .RunAsync(cancellationToken));
        }
        catch (SourceException e)
        {
            throw new FailureException(new Failure(e.Fault == SourceFault.Refused ? ExitCode.Failed : ExitCode.Unavailable, "source", e.Message));
        }
    }

    private EtcdLogin? ReadLogin(CliSession session, ParseResult arguments) =>
        (arguments.GetValue(_user) ?? session.Host.Variable(UserVariable)) is not { Length: > 0 } text ? null
        : text.Split(':', 2) is [{ Length: > 0 } name, var password] ? new EtcdLogin(name, password)
        : throw new UsageException($"--from-user and {UserVariable} must have the form NAME:PASSWORD.");

    private string? ReadToken(CliSession session, ParseResult arguments) =>
        (arguments.GetValue(_token) ?? session.Host.Variable(TokenVariable))?.Trim() is not { Length: > 0 } token ? null
        : !token.AsSpan().ContainsAnyExceptInRange('!', '~') ? token
        : throw new UsageException($"--from-token and {TokenVariable} must consist of printable ASCII characters without spaces.");
}
