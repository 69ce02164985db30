using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Cli.Certificates;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Cli.Setup;

/// <summary>The folder that <c>ostore init</c> fills. It has a subfolder for each server, one for the administrator and one for the authorities.</summary>
/// <remarks>A later run reads only the last of these, because the others may have moved to their machines.</remarks>
internal sealed class SetupFolder(string root)
{
    private const string Admin = "admin";
    private const string Authorities = "authority";
    private const string PlanSuffix = ".server.json";

    private readonly NewFiles _files = new();

    public string EnvironmentPath => Path.Combine(root, Admin, "env");

    public string AuthorityFolder => Path.Combine(root, Authorities);

    /// <summary>Whether an earlier run has filled the folder.</summary>
    public bool HasStore => File.Exists(DefaultsPath);

    private string DefaultsPath => Path.Combine(AuthorityFolder, "store.json");

    private string BackupKeyPath => Path.Combine(AuthorityFolder, "backup.key");

    public static bool IsReserved(string name) => name.ToLowerInvariant() is Admin or Authorities;

    public string SettingsPathOf(ServerPlan server) => PathOf(server, ServerSettings.FileName);

    /// <exception cref="UsageException">The file is damaged.</exception>
    public StoreDefaults ReadDefaults() =>
        HasStore ? Read(DefaultsPath, SetupJson.Default.StoreDefaults, static saved => StoreDefaults.AreComplete(saved.FirstPorts)) : StoreDefaults.Initial;

    /// <exception cref="UsageException">A file is damaged.</exception>
    public List<ServerPlan> ReadServers() => !HasStore ? [] :
    [
        .. Directory.GetFiles(AuthorityFolder, $"*{PlanSuffix}")
            .Select(static path => Read(path, SetupJson.Default.ServerPlan, IsValid))
            .OrderBy(static server => server.Name, StringComparer.Ordinal),
    ];

    /// <summary>Writes the files of the added servers, and in the first run also those of the store.</summary>
    /// <remarks>
    /// With an original, the first run takes its backup key and the authority that its clients trust. The authority of the peers is always new, so that a
    /// lost machine of the original cannot connect to the new store.
    /// </remarks>
    /// <inheritdoc cref="NewFiles.WriteAsync" path="/exception"/>
    public async Task WriteAsync(StorePlan plan, SetupFolder? original, DateTimeOffset now, TimeSpan lifetime)
    {
        using var http = original is null ? FindAuthority(CertificateFolder.HttpAuthority, "HTTP", now) : CopyHttpAuthority(original, now);
        using var peers = FindAuthority(CertificateFolder.PeerAuthority, "peer", now);
        if (!HasStore)
        {
            _files.Add(DefaultsPath, JsonSerializer.Serialize(plan.Defaults, SetupJson.Default.StoreDefaults) + "\n");
            _files.Add(BackupKeyPath, original is null ? MasterKeys.NewKey() + "\n" : _files.Read(original.BackupKeyPath));
            AddAdministrator(plan);
        }

        foreach (var server in plan.Added)
        {
            AddPair(PathOf(server, "http"), http.IssueForServer(server.Hosts.Append(server.Address), now, lifetime));
            AddPair(PathOf(server, "peer"), peers.Issue(server.Datacenter, [server.Datacenter], CertificateUse.Peer, now, lifetime));
            _files.Add(PathOf(server, "peer-ca.pem"), _files.Read(Path.Combine(AuthorityFolder, $"{CertificateFolder.PeerAuthority}.pem")));
            var isReplacement = server.Name == plan.Replaced?.Name;
            AddKeys(server, isReplacement);
            _files.Add(SettingsPathOf(server), ServerSettings.Format(server, plan));
            if (ServerSettings.FoundsAlone(server, plan))
            {
                _files.Add(PathOf(server, ServerSettings.NewStoreFile), "This file lets the server found a store. It is deleted at the first start.\n");
            }

            Action<string, string> save = isReplacement ? _files.Replace : _files.Add;
            save(Path.Combine(AuthorityFolder, server.Name + PlanSuffix), JsonSerializer.Serialize(server, SetupJson.Default.ServerPlan) + "\n");
        }

        await _files.WriteAsync(plan.Replaced is { } lost ? $"Move {Path.Combine(root, lost.Name)}, the folder of the lost server, out of the way." : null);
    }

    private static bool IsValid(ServerPlan server) =>
        server.Hosts is [{ Length: > 0 }, ..] && IPAddress.TryParse(server.Address, out _) && StoreDefaults.AreComplete(server.Ports);

    private static T Read<T>(string path, JsonTypeInfo<T> type, Func<T, bool> isValid)
    {
        try
        {
            return JsonSerializer.Deserialize(SecretFile.Read(path, "ostore init").Text, type) is { } value && isValid(value)
                ? value
                : throw new JsonException("A host, an address or a port is missing or invalid.");
        }
        catch (JsonException e)
        {
            throw new UsageException($"{path} is damaged, so nothing was written. {e.Message}", e);
        }
    }

    private Authority FindAuthority(string name, string purpose, DateTimeOffset now)
    {
        var path = Path.Combine(AuthorityFolder, name);
        if (HasStore)
        {
            return Authority.Load($"{path}.pem", $"{path}.key", now);
        }

        var (authority, pair) = Authority.Create(purpose, now);
        AddPair(path, pair);
        return authority;
    }

    private Authority CopyHttpAuthority(SetupFolder original, DateTimeOffset now)
    {
        foreach (var file in (string[])[$"{CertificateFolder.HttpAuthority}.key", $"{CertificateFolder.HttpAuthority}.pem"])
        {
            _files.Add(Path.Combine(AuthorityFolder, file), _files.Read(Path.Combine(original.AuthorityFolder, file)));
        }

        return original.FindAuthority(CertificateFolder.HttpAuthority, "HTTP", now);
    }

    // Servers that are added later get no root token, because the operator may have ended it by then.
    private void AddAdministrator(StorePlan plan)
    {
        var (token, folder) = (AccessTokens.Create(), Path.GetFullPath(Path.Combine(root, Admin)));
        var (tokenPath, authorityPath) = (Path.Combine(folder, "token"), CertificateFolder.AuthorityPathIn(folder));
        _files.Add(tokenPath, token + "\n");
        _files.Add(authorityPath, _files.Read(CertificateFolder.AuthorityPathIn(AuthorityFolder)));
        _files.Add(EnvironmentPath, $"""
            export {GlobalOptions.EndpointsVariable}={ShellText.Quote(string.Join(',', plan.Added.Select(static server => server.PublicUrl())))}
            export {SecurityOptions.AuthorityVariable}={ShellText.Quote(authorityPath)}
            export {SecurityOptions.TokenFileVariable}={ShellText.Quote(tokenPath)}
            unset {SecurityOptions.TokenVariable}

            """);
        foreach (var server in plan.Added)
        {
            _files.Add(PathOf(server, "root-token"), $"{TokenHash.Of(token)}\n");
        }
    }

    // The silos of a datacenter share its master key, and all servers share the backup key. A replacement keeps the key, unless that was lost too.
    private void AddKeys(ServerPlan server, bool isReplacement)
    {
        var masterKeyPath = Path.Combine(AuthorityFolder, $"{server.Datacenter}.master.key");
        if (server.Name == server.Datacenter && !(isReplacement && File.Exists(masterKeyPath)))
        {
            _files.Add(masterKeyPath, MasterKeys.NewKey() + "\n");
        }

        _files.Add(PathOf(server, "master.key"), _files.Read(masterKeyPath));
        _files.Add(PathOf(server, "backup.key"), _files.Read(BackupKeyPath));
    }

    private void AddPair(string path, PemPair pair)
    {
        _files.Add($"{path}.key", pair.Key);
        _files.Add($"{path}.pem", pair.Certificate);
    }

    private string PathOf(ServerPlan server, string file) => Path.Combine(root, server.Name, file);
}
