using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for keyspaces, buckets and upgrades.</summary>
internal static class AdministrationCalls
{
    private const string Keyspaces = "/v1/keyspaces";

    public static JsonCall<ImmutableArray<StoreKeyspace>> ListKeyspaces() => new(
        new("list-keyspaces", HttpMethod.Get, Keyspaces),
        static (_, body) => ContractJson.Read<KeyspacesAnswer>(body).Keyspaces is [_, ..] all
            ? [.. all.Select(ToKeyspace)]
            : throw new FormatException("The response has no keyspace, not even the default one."));

    public static AdministrativeCall<StoreKeyspace> PutKeyspace(string name, KeyspaceOptions? options) => new(
        new("put-keyspace", HttpMethod.Put, $"{Keyspaces}/{name}", WriteSettings(options ?? new KeyspaceOptions()))
        {
            Statuses = [HttpStatusCode.OK, HttpStatusCode.Created],
            Header = options?.MustExist == true ? (HeaderNames.IfMatch, "*") : null,
        },
        ReadKeyspace);

    public static JsonCall<StoreKeyspace> MeasureKeyspace(string name) =>
        new(new("measure-keyspace", HttpMethod.Get, $"{Keyspaces}/{name}?usage=true"), ReadKeyspace);

    public static JsonCall<bool> DeleteKeyspace(string name, bool isForced, bool destroysLockedFiles)
    {
        var query = destroysLockedFiles ? $"?destroy-locked-files=true{(isForced ? "&force=true" : "")}" : isForced ? "?force=true" : "";
        return new KeyspaceDeletion(new("delete-keyspace", HttpMethod.Delete, $"{Keyspaces}/{name}{query}") { Statuses = [HttpStatusCode.NoContent] });
    }

    /// <summary>Advances the revisions of the page of buckets that starts at the cursor.</summary>
    public static AdministrativeCall<RevisionsAnswer> AdvanceRevisions(int cursor) => new(
        new("advance-revisions", HttpMethod.Post, string.Create(CultureInfo.InvariantCulture, $"/v1/revisions/advance?cursor={cursor}")),
        static (_, body) => ContractJson.Read<RevisionsAnswer>(body));

    public static AdministrativeCall<Revision> LiftRevision(Revision to) => new(
        new("lift-revision", HttpMethod.Post, string.Create(CultureInfo.InvariantCulture, $"/v1/revisions/advance?to={to.Value}")),
        static (_, body) => ContractJson.Read<RevisionsAnswer>(body).Revision);

    public static JsonCall<FrontRecordsAnswer> ListFrontRecords(string? start, bool isUncommitted) => new(
        new("list-front-records", HttpMethod.Get, $"/v1/front-records?start={start}{(isUncommitted ? "&consistency=uncommitted" : "")}"),
        static (_, body) => ContractJson.Read<FrontRecordsAnswer>(body));

    public static AdministrativeCall<bool> PutFrontRecord(FrontRecordBody record) => new(
        new("put-front-record", HttpMethod.Post, "/v1/front-records", ContractJson.Write(record)) { Statuses = [HttpStatusCode.NoContent] },
        static (_, _) => true)
    {
        ExpectedError = (ErrorCode.PreconditionFailed, static _ => false),
    };

    public static AdministrativeCall<BucketAnswer> AdministerBucket(long number, string? action) => new(
        action is null ? new("bucket", HttpMethod.Get, $"/v1/buckets/{number}") : new("bucket", HttpMethod.Post, $"/v1/buckets/{number}/{action}"),
        static (_, body) => ContractJson.Read<BucketAnswer>(body))
    {
        IsRepeatable = action is null,
    };

    public static AdministrativeCall<EncryptionAnswer> AdministerEncryption(bool rotates) => new(
        rotates ? new("rotate-data-key", HttpMethod.Post, "/v1/encryption/rotate") : new("encryption", HttpMethod.Get, "/v1/encryption"),
        static (_, body) => ContractJson.Read<EncryptionAnswer>(body))
    {
        IsRepeatable = !rotates,
    };

    public static JsonCall<StoreVersion> GetVersion() => new(new("version", HttpMethod.Get, "/v1/version"), ReadVersion);

    public static AdministrativeCall<StoreVersion> FinalizeUpgrade() => new(new("finalize", HttpMethod.Post, "/v1/version/finalize"), ReadVersion);

    /// <summary>Writes a <see cref="KeyspaceBody"/>. The policy writes itself, because it distinguishes a missing setting from a reset one.</summary>
    private static byte[] WriteSettings(KeyspaceOptions options)
    {
        var body = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(body);
        json.WriteStartObject();
        if (options.Buckets is { } buckets)
        {
            json.WriteNumber("buckets"u8, buckets);
        }

        if (options.BucketsInUse is { } inUse)
        {
            json.WriteNumber("bucketsInUse"u8, inUse);
        }

        if (options.Primary is { } primary)
        {
            json.WriteString("primary"u8, primary);
        }

        options.Policy.WriteTo(json);
        json.WriteEndObject();
        json.Flush();
        return body.WrittenSpan.ToArray();
    }

    private static StoreKeyspace ReadKeyspace(HttpStatusCode status, ReadOnlySpan<byte> body) => ToKeyspace(ContractJson.Read<KeyspaceAnswer>(body));

    private static StoreKeyspace ToKeyspace(KeyspaceAnswer answer) =>
        new(answer.Name, answer.Id, answer.Buckets, answer.Primary == KeyspaceAnswer.Ring ? null : answer.Primary, answer.State == KeyspaceAnswer.Deleting)
        {
            FollowsCallers = answer.FollowsCallers,
            IsRestoring = answer.State == KeyspaceAnswer.Restoring,
            BucketsInUse = answer.BucketsInUse,
            SplittingTo = answer.SplittingTo,
            Policy = answer.ToPolicy(),
            Usage = answer is { Bytes: { } bytes, Records: { } records }
                ? new(bytes, records)
                {
                    Files = answer.Files ?? 0,
                    FileBytes = answer.FileBytes ?? 0,
                    Locks = answer.Locks ?? 0,
                    Leases = answer.Leases ?? 0,
                    Sessions = answer.Sessions ?? 0,
                    Watches = answer.Watches ?? 0,
                }
                : null,
        };

    private static StoreVersion ReadVersion(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var (datacenter, level, newest, canGoBack, risesAt, waitsFor, all) = ContractJson.Read<VersionAnswer>(body);
        return new(datacenter, level, newest, [.. all.Select(static each => new DatacenterVersion(each.Name, each.Release, each.KnownLevel, each.DataLevel))])
        {
            CanGoBack = canGoBack,
            RisesAt = risesAt?.ToOffset(),
            WaitsFor = waitsFor,
        };
    }

    private sealed class KeyspaceDeletion(JsonRequest request) : AdministrativeCall<bool>(request, static (_, _) => true)
    {
        // If a retry finds nothing, the attempt whose response was lost counts as the deletion.
        public override bool GiveUp(bool mayBeUnderWay, StoreException fault) =>
            fault.Code == ErrorCode.KeyspaceNotFound ? mayBeUnderWay : base.GiveUp(mayBeUnderWay, fault);
    }
}
