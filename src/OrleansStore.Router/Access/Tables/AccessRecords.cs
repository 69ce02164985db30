using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Service.Access.Tables;

/// <summary>The stored form of users, roles and credentials: system records in one bucket of the default keyspace.</summary>
/// <remarks>
/// <code>
/// U{access}c/ID     {"user":"app","userId":7,"kind":1,"hash":"sha256:…","subject":…,"description":…,"created":MS,"expires":MS,"parent":ID}
///                   An S3 key has "secret" and "keyspace" in place of "hash". The token of a password also has "salt":BASE64.
///                   A subject with an issuer is "issued":{"issuer":URL,"subject":…}, so that release 0.3 cannot take it for one of its own issuer.
/// U{access}r/NAME   {"rights":1,"rules":[{"keyspace":"default","prefix":BASE64,"rights":2}]}
/// U{access}u/NAME   {"id":7,"roles":["app"]}
/// U{access}v        empty; every change writes it, so its revision is the version of the table
/// </code>
/// Kinds and rights are the numbers of their enums, and times are Unix milliseconds.
/// </remarks>
internal static partial class AccessRecords
{
    private const string PrefixText = "U{access}";

    public static ReadOnlyMemory<byte> Prefix { get; } = Encoding.ASCII.GetBytes(PrefixText);

    public static StoreKey VersionKey { get; } = KeyOf("v");

    public static Operation Put(AccessUser user) =>
        Operation.Put(KeyOf("u/" + user.Name), JsonSerializer.SerializeToUtf8Bytes(new UserJson(user.Id, [.. user.Roles]), Json.Default.UserJson));

    public static Operation Put(AccessRole role)
    {
        var json = new RoleJson(role.Rights, [.. role.Rules.Select(static rule => new RuleJson(rule.Keyspace, rule.Prefix.ToArray(), rule.Rights))]);
        return Operation.Put(KeyOf("r/" + role.Name), JsonSerializer.SerializeToUtf8Bytes(json, Json.Default.RoleJson));
    }

    public static Operation Put(StoredCredential credential)
    {
        var info = credential.Info;
        var json = new CredentialJson(
            info.User,
            credential.UserId,
            info.Kind,
            info.CreatedAt.UnixMilliseconds,
            info.ExpiresAt?.UnixMilliseconds,
            credential.Hash?.ToString(),
            info.Issuer is null ? info.Subject : null,
            info.Description,
            info.ParentId,
            credential.Secret?.Value,
            info.Keyspace,
            info.Issuer is null ? null : new IssuedSubjectJson(info.Issuer, info.Subject!),
            credential.Salt);
        return Operation.Put(KeyOf("c/" + info.Id), JsonSerializer.SerializeToUtf8Bytes(json, Json.Default.CredentialJson));
    }

    public static Operation Delete(AccessUser user) => Operation.Delete(KeyOf("u/" + user.Name));

    public static Operation Delete(AccessRole role) => Operation.Delete(KeyOf("r/" + role.Name));

    public static Operation Delete(StoredCredential credential) => Operation.Delete(KeyOf("c/" + credential.Info.Id));

    /// <summary>Builds the table from all records with the <see cref="Prefix"/>.</summary>
    /// <remarks>A record that cannot be read is counted and left out. No record denies anything, so that can only take rights away.</remarks>
    public static AccessTable ToTable(IEnumerable<StoreRecord> records)
    {
        var load = new TableLoad(AccessTable.Empty);
        load.Add(records);
        return load.Finish();
    }

    /// <summary>Returns the table that the puts and deletes of this class would leave. It keeps the version.</summary>
    public static AccessTable Preview(AccessTable table, IEnumerable<Operation> writes) => writes.Aggregate(table, static (next, write) =>
        write.Kind == OperationKind.Put ? Apply(next, SuffixOf(write.Key), write.Value.Span) : next.With(SuffixOf(write.Key), entry: null));

    /// <summary>Returns the table with a record. It decodes the record only if it has changed.</summary>
    public static AccessTable Apply(AccessTable table, string key, ReadOnlySpan<byte> value)
    {
        var digest = XxHash128.HashToUInt128(value);
        return table.Entries.GetValueOrDefault(key)?.Digest == digest ? table : table.With(key, new(TryDecode(key, value), digest, key.Length + value.Length));
    }

    public static string SuffixOf(StoreKey key) => Encoding.ASCII.GetString(key.Bytes.Span[Prefix.Length..]);

    private static object? TryDecode(string key, ReadOnlySpan<byte> value)
    {
        try
        {
            return key switch
            {
                ['u', '/', .. var name] => ToUser(name, JsonSerializer.Deserialize(value, Json.Default.UserJson)),
                ['r', '/', .. var name] => ToRole(name, JsonSerializer.Deserialize(value, Json.Default.RoleJson)),
                ['c', '/', .. var id] => ToCredential(id, JsonSerializer.Deserialize(value, Json.Default.CredentialJson)),
                _ => null,
            };
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static AccessUser? ToUser(string name, UserJson? json) =>
        json is null || json.Roles.Any(static role => role is null) ? null : new AccessUser(name) { Id = json.Id, Roles = [.. json.Roles] };

    private static AccessRole? ToRole(string name, RoleJson? json) =>
        json is null || json.Rules.Any(static rule => rule is not { Prefix.Length: <= StoreLimits.MaxKeyBytes })
            ? null
            : new AccessRole(name)
            {
                Rights = json.Rights,
                Rules = [.. json.Rules.Select(static rule => new AccessRule(rule.Keyspace, rule.Prefix, rule.Rights))],
            };

    private static StoredCredential? ToCredential(string id, CredentialJson? json)
    {
        var hasHash = TokenHash.TryParse(json?.Hash, out var hash);
        var isComplete = json?.Kind switch
        {
            CredentialKind.Token => hasHash,
            CredentialKind.OpenId when json.Issued is not null => true,
            CredentialKind.OpenId or CredentialKind.Certificate => json.Subject is not null,
            CredentialKind.S3Key => json is { Secret.Length: > 0, Keyspace: not null },
            _ => false,
        };
        if (json is null || !isComplete)
        {
            return null;
        }

        var info = new AccessCredential(id, json.User, json.Kind)
        {
            Subject = json.Issued?.Subject ?? json.Subject,
            Issuer = json.Issued?.Issuer,
            Description = json.Description,
            CreatedAt = new WallTime(json.Created),
            ExpiresAt = json.Expires is { } expires ? new WallTime(expires) : null,
            ParentId = json.Parent,
            Keyspace = json.Keyspace,
        };
        return new StoredCredential(info, json.UserId, json.Kind == CredentialKind.Token ? hash : null)
        {
            Secret = json.Kind == CredentialKind.S3Key ? new S3Secret(json.Secret!) : null,
            Salt = json.Salt,
        };
    }

    private static StoreKey KeyOf(string suffix) => new(NamespaceId.System, Encoding.ASCII.GetBytes(PrefixText + suffix));

    private sealed record UserJson(ulong Id, string[] Roles);

    private sealed record RoleJson(StoreRights Rights, RuleJson[] Rules);

    private sealed record RuleJson(string Keyspace, byte[] Prefix, KeyRights Rights);

    private sealed record CredentialJson(
        string User,
        ulong UserId,
        CredentialKind Kind,
        long Created,
        long? Expires = null,
        string? Hash = null,
        string? Subject = null,
        string? Description = null,
        string? Parent = null,
        string? Secret = null,
        string? Keyspace = null,
        IssuedSubjectJson? Issued = null,
        byte[]? Salt = null);

    private sealed record IssuedSubjectJson(string Issuer, string Subject);

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(UserJson))]
    [JsonSerializable(typeof(RoleJson))]
    [JsonSerializable(typeof(CredentialJson))]
    private sealed partial class Json : JsonSerializerContext;
}
