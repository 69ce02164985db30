using System.Text;
using System.Text.Json.Nodes;
using Amazon.S3.Model;

namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>The rows of the matrix.</summary>
internal static class DataKinds
{
    private const int BlockBytes = 5 * KeyspacePolicy.DefaultInlineBytes;

    public static IReadOnlyList<DataKind> All { get; } = [.. Records(), .. Files(), .. S3(), .. Etcd(), .. Consul(), User()];

    private static DataKind[] Records() =>
    [
        new("record", "NamespaceId.Default", "Front.HTTP")
        {
            Write = (caller, item) => caller.AppAsync("PUT", $"kv/{item.Name}", item.Content),
            Read = ReadRecordAsync,
            Delete = (caller, item) => caller.AppAsync("DELETE", $"kv/{item.Name}"),
            IsReplaceable = true,
        },
        new("transaction", "RecordOwnerKind.Intent")
        {
            Write = (caller, item) => caller.AppAsync("POST", "txn", $$$"""
                {"then":[{"put":{"key":"{{{item.Name}}}","text":"{{{item.Content}}}"}},{"put":{"keyspace":"default","key":"{{{item.Name}}}","text":"too"}}]}
                """),
            Read = async (caller, item) => await ReadRecordAsync(caller, item) + (await caller.RestAsync("GET", $"kv/{item.Name}")).Text,
            Delete = (caller, item) => caller.AppAsync("POST", "txn", $$$"""
                {"then":[{"delete":{"key":"{{{item.Name}}}"}},{"delete":{"keyspace":"default","key":"{{{item.Name}}}"}}]}
                """),
        },
        new("document", "NamespaceId.Indexes")
        {
            Write = async (caller, item) =>
            {
                const string Index = """{"members":[{"path":["text"],"kind":"text"}],"unique":true}""";
                await Until.TrueAsync(
                    "the index is ready", async () => (await caller.AppAsync("PUT", $"collections/{item.Name}/indexes/text", Index))["state"] == "ready");
                await caller.AppAsync("PUT", $"kv/{item.Name}/@doc/1", new { text = item.Content });
            },
            Read = async (caller, item) =>
                (await caller.AppAsync("POST", $"collections/{item.Name}/query", new { index = "text", equal = new[] { item.Content } })).Json["items"]!
                    .AsArray().SingleOrDefault()?["document"]!.ToJsonString(),
            Delete = (caller, item) => caller.AppAsync("DELETE", $"kv/{item.Name}/@doc/1"),
        },
        new("job")
        {
            Write = (caller, item) => caller.AppAsync("POST", $"queues/{item.Name}/jobs", new { value = item.Content }),
            Read = async (caller, item) =>
                (await caller.AppAsync("GET", $"queues/{item.Name}/jobs")).Json["items"]!.AsArray().SingleOrDefault()?.ToJsonString(),
            Delete = (caller, item) => caller.AppAsync("POST", $"queues/{item.Name}/cancel", new { state = "waiting" }),
        },
        new("lock", "NamespaceId.System", "LockToken.Tag", "LockCheckpoint.Tag")
        {
            Write = async (caller, item) => item.Id = (await caller.AppAsync("POST", $"locks/{item.Name}", new { ttl = "1h" }))["lock"],
            Read = async (caller, item) => Pick((await caller.AppAsync("GET", $"locks/{item.Name}")).Json, "name", "holder", "ttl"),
            Delete = (caller, item) => caller.AppAsync("DELETE", $"locks/{item.Name}?lock={item.Id}"),
            Trace = item => item.Name,
        },
        new("lease", "LeaseId.Tag")
        {
            Write = GrantAsync,
            Read = async (caller, item) => Pick((await caller.AppAsync("GET", $"leases/{item.Id}")).Json, "lease", "ttl"),
            Delete = (caller, item) => caller.AppAsync("DELETE", $"leases/{item.Id}"),
            Trace = null,
        },
        new("leased-record", "RecordOwnerKind.Lease", "LeaseReference.Tag")
        {
            Write = async (caller, item) => await caller.AppAsync("PUT", $"kv/{item.Name}?lease={await GrantAsync(caller, item)}", item.Content),
            Read = ReadRecordAsync,
            Delete = async (caller, item) =>
            {
                // A restore gives the record an expiry in place of its lease.
                var isRestored = (await caller.AppAsync("GET", $"kv?prefix={item.Name}")).Json["items"]![0]! is var listed
                    && listed["lease"] is null && listed["expires"] is not null;
                await caller.AppAsync("DELETE", isRestored ? $"kv/{item.Name}" : $"leases/{item.Id}");
                await Until.TrueAsync("the end of the lease has reached the bucket of its record", async () => await item.ReadAsync(caller) is null);
            },
        },
    ];

    private static DataKind[] Files()
    {
        var file = new DataKind("inline-file", "NamespaceId.Files", "KeyspacePolicy.InlineBytes")
        {
            Write = (caller, item) => caller.AppAsync("PUT", $"{RouteOf(item)}?meta.colour=blue", item.Content),
            Read = ReadFileAsync,
            Delete = (caller, item) => caller.AppAsync("DELETE", RouteOf(item)),
            IsReplaceable = true,
        };
        return
        [
            file,
            file with { Name = "block-file", Covers = ["NamespaceId.Contents", "ContentKind.Block"], ContentBytes = BlockBytes },
            new("file-of-parts", "ContentKind.Layout", "ContentKind.Leftover")
            {
                Write = async (caller, item) => await caller.AppAsync("POST", $"uploads/{await UploadAsync(caller, item)}/commit"),
                Read = ReadFileAsync,
                Delete = file.Delete,
                ContentBytes = BlockBytes,
            },
            new("deleted-file", "ContentKind.Trash", "KeyspacePolicy.History")
            {
                Write = async (caller, item) =>
                {
                    item.Id = (await caller.AppAsync("PUT", RouteOf(item), item.Content))["version"];
                    await caller.AppAsync("DELETE", RouteOf(item));
                },
                Read = async (caller, item) => Verify(item, (await caller.AppAsync("GET", $"{RouteOf(item)}?version={item.Id}")).Text),
                Delete = null,
                ContentBytes = BlockBytes,
            },
            new("open-upload", "ContentKind.Upload", "ContentKind.Part")
            {
                Write = UploadAsync,
                Read = async (caller, item) => Pick((await caller.AppAsync("GET", $"uploads/{item.Id}")).Json, "path", "parts"),
                Delete = (caller, item) => caller.AppAsync("DELETE", $"uploads/{item.Id}"),
                Finish = async (caller, item) =>
                {
                    await caller.AppAsync("POST", $"uploads/{item.Id}/commit");
                    await ReadFileAsync(caller, item);
                },
                ContentBytes = BlockBytes,
            },
        ];
    }

    private static DataKind[] S3() =>
    [
        new("s3-bucket", "Front.S3")
        {
            Write = (caller, item) => caller.S3Async(s3 => s3.PutBucketAsync(item.Name)),
            Read = async (caller, item) => (await caller.S3Async(s3 => s3.ListObjectsV2Async(new() { BucketName = item.Name }))).Name,
            Delete = (caller, item) => caller.S3Async(s3 => s3.DeleteBucketAsync(item.Name)),
            Trace = item => item.Name,
        },
        new("s3-object", "CredentialKind.S3Key")
        {
            Write = (caller, item) => caller.S3Async(s3 => s3.PutObjectAsync(new PutObjectRequest
            {
                BucketName = MatrixStore.Bucket,
                Key = item.Name,
                ContentBody = item.Content,
                Headers = { CacheControl = "max-age=60" },
            })),
            Read = ReadFileAsync,
            Delete = (caller, item) => caller.S3Async(s3 => s3.DeleteObjectAsync(MatrixStore.Bucket, item.Name)),
            ContentBytes = BlockBytes,
            IsReplaceable = true,
        },
        new("s3-version", "NamespaceId.Versions")
        {
            Write = (caller, item) => caller.S3Async(async s3 =>
            {
                await s3.PutBucketAsync(item.Name);
                await s3.PutBucketVersioningAsync(new() { BucketName = item.Name, VersioningConfig = new() { Status = "Enabled" } });
                item.Id = (await s3.PutObjectAsync(new() { BucketName = item.Name, Key = "k", ContentBody = item.Content })).VersionId;
                return await s3.DeleteObjectAsync(item.Name, "k");
            }),
            Read = (caller, item) => caller.S3Async<string?>(async s3 =>
            {
                using var version = await s3.GetObjectAsync(item.Name, "k", item.Id);
                using var reader = new StreamReader(version.ResponseStream);
                return $"{version.VersionId} {version.ETag} {version.LastModified:O} {Verify(item, await reader.ReadToEndAsync())}";
            }),
            Delete = (caller, item) => caller.S3Async(s3 => s3.DeleteObjectAsync(item.Name, "k", item.Id)),
            ContentBytes = BlockBytes,
        },
    ];

    private static DataKind[] Etcd() =>
    [
        new("etcd-key", "Front.etcd")
        {
            Write = (caller, item) => caller.EtcdAsync("kv/put", new { key = Utf8(item.Name), value = Utf8(item.Content) }),
            Read = async (caller, item) => (await caller.EtcdAsync("kv/range", new { key = Utf8(item.Name) })).Json["kvs"]?[0] is { } found
                ? Verify(item, Decode(found["value"])) + Pick(found, "version", "create_revision")
                : null,
            Delete = (caller, item) => caller.EtcdAsync("kv/deleterange", new { key = Utf8(item.Name) }),
            Keyspace = "etcd",
            IsReplaceable = true,
        },
        new("etcd-lease")
        {
            Write = async (caller, item) => item.Id = (await caller.EtcdAsync("lease/grant", new { TTL = 3600 }))["ID"],
            Read = async (caller, item) => (await caller.EtcdAsync("lease/timetolive", new { ID = item.Id })).Json["grantedTTL"]?.ToString(),
            Delete = (caller, item) => caller.EtcdAsync("lease/revoke", new { ID = item.Id }),
            Keyspace = "etcd",
            Trace = null,
        },
    ];

    private static DataKind[] Consul() =>
    [
        new("consul-key", "Front.Consul")
        {
            Write = (caller, item) => caller.ConsulAsync("PUT", $"kv/{item.Name}?flags={ulong.MaxValue}", item.Content),
            Read = async (caller, item) => First(await caller.ConsulAsync("GET", $"kv/{item.Name}")) is { } found
                ? Verify(item, Decode(found["Value"])) + Pick(found, "Flags")
                : null,
            Delete = (caller, item) => caller.ConsulAsync("DELETE", $"kv/{item.Name}"),
            Keyspace = "consul",
            IsReplaceable = true,
        },
        new("consul-session", "NamespaceId.Fronts")
        {
            Write = async (caller, item) => item.Id = (await caller.ConsulAsync("PUT", "session/create", new { item.Name, TTL = "1h" }))["ID"],
            Read = async (caller, item) => Pick(First(await caller.ConsulAsync("GET", $"session/info/{item.Id}")), "Name", "TTL", "Behavior"),
            Delete = (caller, item) => caller.ConsulAsync("PUT", $"session/destroy/{item.Id}"),
            Keyspace = "consul",
            Trace = item => item.Name,
        },
        new("service")
        {
            Write = (caller, item) => caller.ConsulAsync("PUT", "agent/service/register", new { item.Name, Port = 8080, Meta = new { note = item.Content } }),
            Read = async (caller, item) => Pick(First(await caller.ConsulAsync("GET", $"health/service/{item.Name}"))?["Service"], "ID", "Port", "Meta"),
            Delete = (caller, item) => caller.ConsulAsync("PUT", $"agent/service/deregister/{item.Name}"),
            Keyspace = "consul",
        },
    ];

    private static DataKind User() => new("user", "CredentialKind.Token", "CredentialKind.OpenId", "CredentialKind.Certificate")
    {
        Write = async (caller, item) =>
        {
            await caller.ForAccess.RestAsync("PUT", $"access/roles/{item.Name}", """{"rights":["monitor"]}""");
            await caller.ForAccess.RestAsync("PUT", $"access/users/{item.Name}", new { roles = new[] { item.Name } });
            await caller.ForAccess.RestAsync("POST", "access/credentials", new { user = item.Name, kind = "openid", subject = item.Name });
            await caller.ForAccess.RestAsync("POST", "access/credentials", new { user = item.Name, kind = "certificate", subject = item.Name });
            item.Id = (await caller.ForAccess.RestAsync("POST", "access/credentials", new { user = item.Name }))["token"];
        },
        Read = async (caller, item) => Pick((await caller.ForAccess.RestAsync("GET", $"access/users/{item.Name}")).Json, "roles")
            + (await caller.ForAccess.RestAsync("GET", $"access/credentials?user={item.Name}")).Text
            + Pick((await caller.With(item.Id).RestAsync("GET", "access/whoami")).Json, "user", "rights"),
        Delete = async (caller, item) =>
        {
            var credential = (await caller.ForAccess.RestAsync("GET", $"access/credentials?user={item.Name}")).Json["credentials"]![0]!["id"];
            await caller.ForAccess.RestAsync("DELETE", $"access/credentials/{credential}");
            await caller.ForAccess.RestAsync("POST", $"access/users/{item.Name}/revoke", new { roles = new[] { item.Name } });
            await caller.ForAccess.RestAsync("DELETE", $"access/users/{item.Name}");
        },
        Keyspace = "default",
        Trace = item => item.Name,
    };

    private static async Task<string> GrantAsync(Caller caller, Item item) => item.Id = (await caller.AppAsync("POST", "leases", new { ttl = "1h" }))["lease"];

    private static async Task<string> UploadAsync(Caller caller, Item item)
    {
        item.Id = (await caller.AppAsync("POST", "uploads", new { path = $"{MatrixStore.Bucket}/{item.Name}" }))["upload"];
        await caller.AppAsync("PUT", $"uploads/{item.Id}/parts/1", item.Content[..1000]);
        await caller.AppAsync("PUT", $"uploads/{item.Id}/parts/2", item.Content[1000..]);
        return item.Id;
    }

    private static async Task<string?> ReadRecordAsync(Caller caller, Item item) => Verify(item, (await caller.AppAsync("GET", $"kv/{item.Name}")).Text);

    /// <summary>Reads a file through both of its fronts, whichever has written it.</summary>
    private static async Task<string?> ReadFileAsync(Caller caller, Item item)
    {
        var head = await caller.S3Async(s3 => s3.GetObjectMetadataAsync(MatrixStore.Bucket, item.Name));
        var content = Verify(item, (await caller.AppAsync("GET", RouteOf(item))).Text);
        return $"{head.ETag} {head.LastModified:O} {head.Headers.ContentType} {head.Headers.CacheControl} {head.Metadata["colour"]} {content}";
    }

    private static string RouteOf(Item item) => $"files/{MatrixStore.Bucket}/{item.Name}";

    private static string Verify(Item item, string content)
    {
        Assert.Equal(item.Content, content);
        return content;
    }

    private static string? Pick(JsonNode? node, params string[] members) => node is null
        ? null
        : string.Join(' ', members.Select(member => node[member]?.ToJsonString() ?? throw new KeyNotFoundException($"{node} lacks the member {member}.")));

    private static JsonNode? First(Reply list) => list.Json.AsArray().FirstOrDefault();

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static string Decode(JsonNode? base64) => Encoding.UTF8.GetString(Convert.FromBase64String((string)base64!));
}
