using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Sessions;

/// <summary>The global options for tokens, certificates and proxies. An option overrides the environment variables that it competes with.</summary>
internal sealed class SecurityOptions
{
    public const string TokenVariable = "OSTORE_TOKEN";
    public const string TokenFileVariable = "OSTORE_TOKEN_FILE";
    public const string AuthorityVariable = "OSTORE_CA";
    public const string CertificateVariable = "OSTORE_CERT";
    public const string KeyVariable = "OSTORE_KEY";
    public const string UserVariable = "OSTORE_USER";
    public const string InsecureVariable = "OSTORE_INSECURE_HTTP";

    private const string Authorization = "Authorization";
    private const string Ed25519 = "1.3.101.112";
    private const string Ed448 = "1.3.101.113";

    private readonly Option<string?> _token = NewOption.Text(
        "--token", "TOKEN", $"The access token or OpenID token. Default: {TokenVariable}, which keeps it out of the process list.");

    private readonly Option<string?> _tokenFile = NewOption.Text(
        "--token-file", "PATH", $"A file with the token. It is read again every few seconds. Default: {TokenFileVariable}.");

    private readonly Option<string?> _authorities = NewOption.Text(
        "--ca", "PATH", $"Trust only the certificate authorities in this PEM file. Default: {AuthorityVariable}, or else those of the system.");

    private readonly Option<string?> _certificate = NewOption.Text(
        "--cert", "PATH", $"A PEM file with the client certificate, followed by its intermediate certificates. Default: {CertificateVariable}.");

    private readonly Option<string?> _key = NewOption.Text(
        "--key", "PATH", $"A PEM file with the private key of --cert. Default: {KeyVariable} for {CertificateVariable}, or else the certificate's file.");

    private readonly Option<string[]> _headers = NewOption.Texts(
        "--header", "NAME: VALUE", "An HTTP header to send with every request, for a proxy in front of the store.");

    private readonly Option<string?> _user = NewOption.Text(
        "--user", "NAME:PASSWORD", $"The login for a proxy in front of the store. Default: {UserVariable}, which keeps the password out of the process list.");

    private readonly Option<bool> _insecure = NewOption.Flag(
        "--insecure-http", $"Send a token or a login to an http:// address on another machine. Default: only if {InsecureVariable} is 1.");

    public IEnumerable<Option> All => [_token, _tokenFile, _authorities, _certificate, _key, _headers, _user, _insecure];

    /// <summary>Whether any option or variable gives a credential, a header that may be one, or an authority.</summary>
    public bool IsUsed(ParseResult arguments, CliHost host) => All.Any(option => option != _insecure && arguments.Has(option))
        || Array.Exists([TokenVariable, TokenFileVariable, UserVariable, AuthorityVariable, CertificateVariable], name => FromVariable(host, name) is not null);

    /// <summary>Reads the options and the files that they name.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="host">The environment.</param>
    /// <param name="endpoints">The endpoints. If none begins with https, the variables for certificates are ignored.</param>
    /// <exception cref="UsageException">The options conflict, or a value or file is invalid.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public ConnectionSecurity Read(ParseResult arguments, CliHost host, IReadOnlyList<Uri> endpoints)
    {
        var usesTls = endpoints.Any(static endpoint => endpoint.Scheme == Uri.UriSchemeHttps);
        var (headers, variables) = (ReadHeaders(arguments), new Dictionary<string, string?>());
        var token = ReadAuthorization(arguments, host, headers);
        if (token is not null)
        {
            (variables[TokenVariable], variables[TokenFileVariable], variables[UserVariable]) = (token.Path is null ? token.Value : null, token.Path, null);
        }

        var certificate = Find(_certificate, CertificateVariable);
        var key = arguments.Has(_certificate) && !arguments.Has(_key) ? null : Find(_key, KeyVariable);
        if (certificate is null && key is not null)
        {
            throw new UsageException($"{key.Source} can only be used with {(arguments.Has(_key) ? _certificate.Name : CertificateVariable)}.");
        }

        var security = new ConnectionSecurity
        {
            Headers = headers,
            Token = token,
            AllowsInsecureHttp = arguments.GetValue(_insecure) || host.Variable(InsecureVariable) is "1" or "true",
            Authorities = Find(_authorities, AuthorityVariable) is { } authorities ? ReadAuthorities(authorities, variables) : [],
            Chain = certificate is null ? [] : ReadChain(certificate, key, variables, $"--key or {KeyVariable}"),
            Variables = variables,
        };
        arguments.Refuse("because no endpoint begins with https://", usesTls ? [] : [_authorities, _certificate]);
        if (security.Apply(new StoreClientOptions { Endpoints = [.. endpoints] }).FindInsecureEndpoint() is { } insecure)
        {
            throw new UsageException(
                $"The credential would go to {insecure.Authority} unencrypted. Write https://, or pass {_insecure.Name} if the network is safe.");
        }

        if (arguments.GetValue(_insecure))
        {
            variables[InsecureVariable] = "1";
        }

        security.Renewal = FollowFiles(security);
        return security;

        Setting? Find(Option<string?> option, string variable) => FromOption(arguments, option) ?? (usesTls ? FromVariable(host, variable) : null);
    }

    /// <summary>Reads the certificates for a server other than the store. Variables do not apply to it.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static ConnectionSecurity ReadCertificates(ParseResult arguments, Option<string?> authorities, Option<string?> certificate, Option<string?> key)
    {
        arguments.Refuse($"without {certificate.Name}", arguments.Has(certificate) ? [] : [key]);
        return new ConnectionSecurity
        {
            Authorities = FromOption(arguments, authorities) is { } trusted ? ReadAuthorities(trusted, []) : [],
            Chain = FromOption(arguments, certificate) is { } own ? ReadChain(own, FromOption(arguments, key), [], key.Name) : [],
        };
    }

    // The variables name only files that can be read again, which a pipe cannot.
    private static CertificateRenewal? FollowFiles(ConnectionSecurity initial)
    {
        var (authorities, certificate) = (Lasting(AuthorityVariable), Lasting(CertificateVariable));
        return (authorities ?? certificate) is null ? null : new CertificateRenewal(initial, () => new ConnectionSecurity
        {
            Authorities = authorities is null ? initial.Authorities : ReadAuthorities(authorities, []),
            Chain = certificate is null ? initial.Chain : ReadChain(certificate, Lasting(KeyVariable), [], KeyVariable),
        });

        Setting? Lasting(string variable) => initial.Variables.GetValueOrDefault(variable) is { } path ? new(path, variable) : null;
    }

    private static Setting? FromOption(ParseResult arguments, Option<string?> option) => arguments.GetValue(option) is { } text ? new(text, option.Name) : null;

    private static Setting? FromVariable(CliHost host, string name) => host.Variable(name) is { Length: > 0 } text ? new(text, name) : null;

    private static X509Certificate2Collection ReadAuthorities(Setting path, Dictionary<string, string?> variables)
    {
        var file = SecretFile.Read(path.Text, path.Source);
        if (file.LastingPath is not null)
        {
            variables[AuthorityVariable] = file.LastingPath;
        }

        return ParseCertificates(file, path);
    }

    private static X509Certificate2Collection ReadChain(Setting certificate, Setting? key, Dictionary<string, string?> variables, string keyOption)
    {
        var file = SecretFile.Read(certificate.Text, certificate.Source);
        var keyFile = key is null ? file : SecretFile.Read(key.Text, key.Source);
        if (file.LastingPath is not null && keyFile.LastingPath is not null)
        {
            (variables[CertificateVariable], variables[KeyVariable]) = (file.LastingPath, keyFile.LastingPath);
        }

        var chain = ParseCertificates(file, certificate);
        if (chain[0].GetKeyAlgorithm() is Ed25519 or Ed448)
        {
            throw new UsageException($"{certificate.Text} has an Ed25519 or Ed448 key, which .NET cannot use for TLS. Use an ECDSA or RSA key.");
        }

        try
        {
            chain[0] = X509Certificate2.CreateFromPem(file.Text, keyFile.Text);
            return chain;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new UsageException(
                $"{(key ?? certificate).Text} does not contain the unencrypted private key of the certificate in {certificate.Text}. " +
                $"Name the key's file with {keyOption}.",
                e);
        }
    }

    private static X509Certificate2Collection ParseCertificates(SecretFile file, Setting path)
    {
        X509Certificate2Collection found = [];
        try
        {
            found.ImportFromPem(file.Text);
        }
        catch (CryptographicException e)
        {
            throw new UsageException($"The certificates in {path.Text} cannot be used: {e.Message}", e);
        }

        return found.Count > 0 ? found : throw new UsageException($"{path.Text} contains no certificate in PEM format.");
    }

    /// <summary>Chooses among the settings that all use the Authorization header. A proxy login is added to <paramref name="headers"/>.</summary>
    private UserToken? ReadAuthorization(ParseResult arguments, CliHost host, Dictionary<string, string> headers)
    {
        if (headers.ContainsKey(Authorization))
        {
            arguments.Refuse("together with an Authorization --header", _user, _token, _tokenFile);
            return null;
        }

        Setting?[] options = [FromOption(arguments, _token), FromOption(arguments, _tokenFile), FromOption(arguments, _user)];
        Setting?[] variables = [FromVariable(host, TokenVariable), FromVariable(host, TokenFileVariable), FromVariable(host, UserVariable)];
        var given = options.Any(static option => option is not null) ? options : variables;
        if (given.OfType<Setting>().ToList() is [var first, var second, ..])
        {
            throw new UsageException($"{first.Source} and {second.Source} both set the Authorization header. Use only one of them.");
        }

        if (given[2] is { Text.Length: > 0 } user)
        {
            headers[Authorization] = "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(user.Text));
        }

        return given[0] is { } text ? UserToken.FromText(text.Text, text.Source) : given[1] is { } path ? UserToken.FromFile(path.Text, path.Source) : null;
    }

    private Dictionary<string, string> ReadHeaders(ParseResult arguments)
    {
        using var probe = new HttpRequestMessage();
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var header in arguments.GetValue(_headers) ?? [])
        {
            var colon = header.IndexOf(':', StringComparison.Ordinal);
            var name = colon > 0 ? header[..colon].Trim() : throw new UsageException("--header must have the form 'Name: value'.");
            if (!probe.Headers.TryAddWithoutValidation(name, string.Empty))
            {
                throw new UsageException($"--header cannot set '{name}': it is not a valid header name, or it is a content header.");
            }

            // Several lines of a header mean the same as one line with a list (RFC 9110, section 5.3). Cookies have their own separator.
            var (value, separator) = (header[(colon + 1)..].Trim(), name.Equals("Cookie", StringComparison.OrdinalIgnoreCase) ? "; " : ", ");
            headers[name] = headers.TryGetValue(name, out var earlier) && earlier != value ? earlier + separator + value : value;
        }

        return headers;
    }

    /// <summary>A value, and the option or variable that gave it.</summary>
    private sealed class Setting(string text, string source)
    {
        public string Text => text;

        public string Source => source;
    }
}
