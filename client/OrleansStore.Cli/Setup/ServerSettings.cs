using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansStore.Cli.Setup;

/// <summary>Formats the settings file of a server. The server replaces <c>{config}</c> by the folder of the file, so that folder can be moved.</summary>
internal static class ServerSettings
{
    public const string FileName = "settings.json";
    public const string NewStoreFile = "new-store";

    // The limit of the server.
    private const int MaxSeeds = 8;

    private static readonly PortKind[] Fronts = [PortKind.S3, PortKind.Etcd, PortKind.Consul];
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Format(ServerPlan server, StorePlan store)
    {
        var remotes = store.All.Where(other => other.Datacenter != server.Datacenter && !other.UsesSeed())
            .Select(static other => $"{other.Datacenter}={other.PublicEndpoint(PortKind.Gateway)}");
        var settings = new JsonObject
        {
            ["Datacenter"] = server.Datacenter,
            ["Http"] = server.ListenEndpoint(PortKind.Http),

            // Silos that share a database must advertise the same URL.
            ["PublicHttp"] = (server.UsesSeed() ? server : store.All.First(other => other.Datacenter == server.Datacenter)).PublicUrl(),
            ["Advertise"] = server.Address,
            ["PublicGateway"] = server.PublicEndpoint(PortKind.Gateway),
            ["GatewayPort"] = server.Ports[PortKind.Gateway],
            ["SiloPort"] = server.Ports[PortKind.Silo],
            ["Remotes"] = ArrayOf(remotes),
            ["Access"] = "on",
            ["RootTokenFile"] = "{config}/root-token",
            ["AuditLog"] = "{config}/audit.log",
            ["HttpCertificate"] = "{config}/http.pem",
            ["HttpKey"] = "{config}/http.key",
            ["PeerCertificate"] = "{config}/peer.pem",
            ["PeerKey"] = "{config}/peer.key",
            ["PeerAuthority"] = "{config}/peer-ca.pem",
            ["EncryptionKeyFile"] = "{config}/master.key",
            ["BackupKeyFile"] = "{config}/backup.key",
            ["BackupTarget"] = ArrayOf(store.Defaults.BackupTargets),
        };
        if (store.Defaults.BackupS3Endpoint is { } endpoint)
        {
            settings["BackupS3Endpoint"] = endpoint;
        }

        // A server that joins a store learns its buckets from there.
        if (store.Defaults.Buckets is { } buckets && server.Join is null && !server.UsesSeed())
        {
            settings["Buckets"] = buckets;
        }

        if (server.UsesSeed())
        {
            var seeds = store.All.Where(other => other.Datacenter == server.Datacenter && other.Name != server.Name).Take(MaxSeeds);
            settings.Remove("Remotes");
            settings["Silo"] = server.SiloName();
            settings["Seed"] = string.Join(',', seeds.Select(static other => other.PublicEndpoint(PortKind.Gateway)));
        }

        if (FoundsAlone(server, store))
        {
            settings["NewStoreFile"] = $"{{config}}/{NewStoreFile}";
        }

        AddStorage(settings, server);
        foreach (var front in Fronts.Where(server.Ports.ContainsKey))
        {
            settings[front.ToString()] = server.ListenEndpoint(front);
        }

        return new JsonObject { ["OrleansStore"] = settings }.ToJsonString(Readable) + "\n";
    }

    /// <summary>Whether no other datacenter would keep the server from founding a second store after the loss of its folder.</summary>
    public static bool FoundsAlone(ServerPlan server, StorePlan store) =>
        server is { Postgres: null, Join: null } && !server.UsesSeed() && store.All.All(other => other.Datacenter == server.Datacenter);

    private static void AddStorage(JsonObject settings, ServerPlan server)
    {
        if (server.Postgres is null)
        {
            settings["Data"] = "{config}/data";
        }
        else
        {
            (settings["Storage"], settings["Clustering"], settings["Postgres"]) = ("postgres", "postgres", server.Postgres);
        }

        if (server.Join is not null)
        {
            settings["Join"] = server.Join;
        }
    }

    private static JsonArray ArrayOf(IEnumerable<string> entries) => [.. entries.Select(static entry => (JsonNode)entry)];
}
