using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Contract.Collections;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Contract;

/// <summary>Reads and writes the bodies of the HTTP API with generated metadata. Safe for concurrent use.</summary>
/// <remarks>A constructor parameter with a default value is omitted when it has that value. Every other parameter is always written, and is required.</remarks>
internal static class ContractJson
{
    /// <summary>The serializer options of all bodies.</summary>
    public static readonly JsonSerializerOptions Options = new(ContractContext.Default.Options)
    {
        TypeInfoResolver = ContractContext.Default.WithAddedModifier(OmitDefaults).WithAddedModifier(RejectNullElements).WithAddedModifier(AcceptSizes),
    };

    public static JsonTypeInfo<T> TypeOf<T>() => Options.GetTypeInfo<T>();

    /// <summary>Returns the JSON names of the members of a body.</summary>
    public static string[] NamesOf<T>() => [.. TypeOf<T>().Properties.Select(static member => member.Name)];

    /// <summary>Reads an answer. Unknown members are ignored, because a later release may add some.</summary>
    /// <exception cref="JsonException">The text is not JSON, a required member is missing, or a member has the wrong type.</exception>
    public static T Read<T>(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, TypeOf<T>()) ?? throw new JsonException("The body is null, but an object is expected.");

    /// <summary>Reads an answer from a server that may not be a store. Returns null if the text is not such an answer.</summary>
    public static T? TryRead<T>(ReadOnlySpan<byte> json)
        where T : class
    {
        try
        {
            return Read<T>(json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static void Write<T>(Utf8JsonWriter writer, T body) => JsonSerializer.Serialize(writer, body, TypeOf<T>());

    /// <summary>Returns a body as UTF-8.</summary>
    public static byte[] Write<T>(T body) => JsonSerializer.SerializeToUtf8Bytes(body, TypeOf<T>());

    private static void OmitDefaults(JsonTypeInfo type)
    {
        foreach (var member in type.Properties)
        {
            if (member.AssociatedParameter is { HasDefaultValue: true, DefaultValue: var omitted })
            {
                member.ShouldSerialize ??= (_, value) => !Equals(value, omitted);
            }
        }
    }

    // An attribute would hide from the OpenAPI document that these members are numbers.
    private static void AcceptSizes(JsonTypeInfo type)
    {
        foreach (var member in type.Properties)
        {
            if (type.Type == typeof(KeyspaceBody) && member.AssociatedParameter is null && member.Name.EndsWith("Bytes", StringComparison.Ordinal))
            {
                member.CustomConverter = member.PropertyType == typeof(int?) ? new SizeConverter<int>() : new SizeConverter<long>();
            }
        }
    }

    // The serializer checks the nullability of members, but not that of array elements.
    private static void RejectNullElements(JsonTypeInfo type)
    {
        if (type is { Kind: JsonTypeInfoKind.Enumerable, ElementType.IsValueType: false })
        {
            type.OnDeserialized = static list =>
            {
                if (((IEnumerable<object?>)list).Contains(null))
                {
                    throw new JsonException("An array contains null.");
                }
            };
        }
    }
}

/// <summary>The generated metadata. Use it through <see cref="ContractJson"/>.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters =
    [
        typeof(DurationConverter), typeof(KeyConverter), typeof(LeaseIdConverter), typeof(LockTokenConverter), typeof(OperationOutcomeConverter),
        typeof(RevisionConverter), typeof(WallTimeConverter),
    ])]
[JsonSerializable(typeof(ProblemAnswer)), JsonSerializable(typeof(ProblemSummary))]
[JsonSerializable(typeof(RootAnswer)), JsonSerializable(typeof(LiveAnswer)), JsonSerializable(typeof(ReadyAnswer)), JsonSerializable(typeof(StatusAnswer))]
[JsonSerializable(typeof(JobStep)), JsonSerializable(typeof(DocumentWriteAnswer))]
[JsonSerializable(typeof(StopReport)), JsonSerializable(typeof(OkToStopAnswer)), JsonSerializable(typeof(SilosAnswer))]
[JsonSerializable(typeof(EndpointsAnswer)), JsonSerializable(typeof(TopologyAnswer)), JsonSerializable(typeof(VersionAnswer))]
[JsonSerializable(typeof(PutAnswer)), JsonSerializable(typeof(IncrementAnswer)), JsonSerializable(typeof(ScanAnswer)), JsonSerializable(typeof(WatchAnswer))]
[JsonSerializable(typeof(GrantBody))]
[JsonSerializable(typeof(UserBody)), JsonSerializable(typeof(UsersAnswer)), JsonSerializable(typeof(RoleBody)), JsonSerializable(typeof(RolesAnswer))]
[JsonSerializable(typeof(CredentialBody)), JsonSerializable(typeof(CredentialsAnswer)), JsonSerializable(typeof(CallerAnswer))]
[JsonSerializable(typeof(AccessModeBody)), JsonSerializable(typeof(AccessModeAnswer)), JsonSerializable(typeof(AccessStatusAnswer))]
[JsonSerializable(typeof(BucketAnswer)), JsonSerializable(typeof(EncryptionAnswer))]
[JsonSerializable(typeof(ServicesAnswer)), JsonSerializable(typeof(ServiceAnswer))]
[JsonSerializable(typeof(InstanceBody)), JsonSerializable(typeof(HeartbeatBody)), JsonSerializable(typeof(MaintenanceBody))]
[JsonSerializable(typeof(SiloTopologyAnswer)), JsonSerializable(typeof(SiloStopAnswer)), JsonSerializable(typeof(SplitAnswer))]
[JsonSerializable(typeof(DisksAnswer)), JsonSerializable(typeof(FileCheckAnswer))]
[JsonSerializable(typeof(ExportAnswer)), JsonSerializable(typeof(ExportSummaryAnswer)), JsonSerializable(typeof(ExportRecordsAnswer))]
[JsonSerializable(typeof(BackupsAnswer)), JsonSerializable(typeof(BackupAnswer)), JsonSerializable(typeof(BackupRecordsAnswer))]
[JsonSerializable(typeof(OperationsAnswer)), JsonSerializable(typeof(RestoreBody)), JsonSerializable(typeof(BackupStatusAnswer))]
[JsonSerializable(typeof(KeyspaceBody)), JsonSerializable(typeof(KeyspacesAnswer)), JsonSerializable(typeof(RevisionsAnswer))]
[JsonSerializable(typeof(FrontRecordsAnswer))]
[JsonSerializable(typeof(AcquireLockBody)), JsonSerializable(typeof(HeldLockAnswer)), JsonSerializable(typeof(PageAnswer<LockStateAnswer>))]
[JsonSerializable(typeof(GrantLeaseBody)), JsonSerializable(typeof(LeaseStateAnswer)), JsonSerializable(typeof(PageAnswer<LeaseAnswer>))]
[JsonSerializable(typeof(KeepAlivesBody)), JsonSerializable(typeof(KeptLeasesAnswer))]
[JsonSerializable(typeof(TransactionBody)), JsonSerializable(typeof(TransactionAnswer)), JsonSerializable(typeof(PrefixDeletionAnswer))]
[JsonSerializable(typeof(PutManyBody)), JsonSerializable(typeof(PutManyAnswer)), JsonSerializable(typeof(GetManyBody)), JsonSerializable(typeof(GetManyAnswer))]
[JsonSerializable(typeof(OutcomeQueryBody)), JsonSerializable(typeof(OutcomeAnswer)), JsonSerializable(typeof(CountAnswer))]
[JsonSerializable(typeof(FileWriteAnswer)), JsonSerializable(typeof(FileListAnswer)), JsonSerializable(typeof(FileBlocksAnswer))]
[JsonSerializable(typeof(VersioningBody)), JsonSerializable(typeof(ProtectionBody))]
[JsonSerializable(typeof(FileChangeEntry)), JsonSerializable(typeof(UploadBody)), JsonSerializable(typeof(CommitUploadBody))]
[JsonSerializable(typeof(PageAnswer<UploadAnswer>))]
[JsonSerializable(typeof(CollectionBody)), JsonSerializable(typeof(CollectionsAnswer)), JsonSerializable(typeof(DifferencesAnswer))]
[JsonSerializable(typeof(QueryBody)), JsonSerializable(typeof(QueryAnswer)), JsonSerializable(typeof(DocumentsAnswer))]
[JsonSerializable(typeof(PutDocumentsBody)), JsonSerializable(typeof(PutDocumentsAnswer))]
[JsonSerializable(typeof(EnqueueBody)), JsonSerializable(typeof(EnqueueAnswer)), JsonSerializable(typeof(ClaimBody)), JsonSerializable(typeof(ClaimAnswer))]
[JsonSerializable(typeof(ReceiptBody)), JsonSerializable(typeof(FailBody)), JsonSerializable(typeof(AttemptAnswer)), JsonSerializable(typeof(JobRecord))]
[JsonSerializable(typeof(SelectionBody)), JsonSerializable(typeof(SelectionAnswer)), JsonSerializable(typeof(QueueQuery)), JsonSerializable(typeof(JobsAnswer))]
[JsonSerializable(typeof(QueuesAnswer)), JsonSerializable(typeof(QueueAnswer))]
[JsonSerializable(typeof(ScheduleBody)), JsonSerializable(typeof(SchedulesAnswer))]
[JsonSerializable(typeof(ClaimNote)), JsonSerializable(typeof(ScheduleNote))]
internal sealed partial class ContractContext : JsonSerializerContext;
