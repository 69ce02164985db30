using OrleansStore.Cli.Certificates;
using OrleansStore.Cli.Inputs;
using OrleansStore.Client;
using OrleansStore.Storage.Encryption;
using OrleansStore.Verification.Nemesis;

namespace OrleansStore.Cli.Verify;

/// <summary>Runs the temporary store with TLS, access control and encryption at rest.</summary>
/// <remarks>The workload uses a token that the store issued, because the root token would bypass the table of users that the faults disturb.</remarks>
internal sealed class SecureCluster(string folder, TimeProvider time) : ClusterSecurity
{
    private const string User = "verify";

    private static readonly TimeSpan CertificateLifetime = TimeSpan.FromDays(30);

    private readonly string _rootToken = AccessTokens.Create();
    private readonly Dictionary<string, string[]> _certificateFlags = [];
    private readonly Lock _lock = new();
    private Task<string>? _issuing;

    /// <summary>The addresses of the started store.</summary>
    public IReadOnlyList<Uri> Endpoints { get; set; } = [];

    public override string Scheme => Uri.UriSchemeHttps;

    public override string Description => ", with TLS, access control and encryption";

    private string RootTokenPath => Path.Combine(folder, "root-token");

    private string KeyPath => Path.Combine(folder, "master-key");

    /// <summary>Writes the files that all processes share.</summary>
    public void Prepare()
    {
        PrivateFile.Create(RootTokenPath, $"{TokenHash.Of(_rootToken)}\n");
        PrivateFile.Create(KeyPath, $"{MasterKeys.NewKey()}\n");
    }

    public override IEnumerable<string> ArgumentsOf(string datacenter)
    {
        if (!_certificateFlags.TryGetValue(datacenter, out var flags))
        {
            using var certificates = new CertificateFolder(folder, time.GetUtcNow(), CertificateLifetime);
            _certificateFlags[datacenter] = flags = certificates.AddServer($"{datacenter}-", [datacenter], []);
            certificates.Write();
        }

        return [.. flags, "--access", "on", "--root-token-file", RootTokenPath, "--encryption-key-file", KeyPath];
    }

    public override StoreClientOptions ForOperator(StoreClientOptions options)
    {
        options.Token = _rootToken;
        return Trust(options);
    }

    public override StoreClientOptions ForWorkload(StoreClientOptions options)
    {
        options.TokenProvider = _ => new(GetTokenAsync());
        return Trust(options);
    }

    private StoreClientOptions Trust(StoreClientOptions options)
    {
        options.TrustedAuthorities.ImportFromPemFile(CertificateFolder.AuthorityPathIn(folder));
        return options;
    }

    /// <summary>Returns the one token of all clients. The first call comes after the store is ready.</summary>
    private Task<string> GetTokenAsync()
    {
        lock (_lock)
        {
            return _issuing is { IsFaulted: false } ? _issuing : _issuing = IssueAsync();
        }
    }

    private async Task<string> IssueAsync()
    {
        using var store = new HttpStore(ForOperator(new StoreClientOptions { Endpoints = [.. Endpoints], Timeout = TimeSpan.FromSeconds(20) }), time);
        await store.Access.PutRoleAsync(
            new AccessRole(User) { Rights = StoreRights.Operate, Rules = [AccessRule.Of("", KeyRights.Write | KeyRights.Lock, AccessRule.AnyKeyspace)] });
        await store.Access.PutUserAsync(User, [User]);
        return (await store.Access.CreateCredentialAsync(User)).Token!;
    }
}
