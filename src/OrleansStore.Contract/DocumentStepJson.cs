using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Contract;

/// <summary>Reads and writes the steps on documents of a <see cref="TransactionBody"/>.</summary>
internal static class DocumentStepJson
{
    public const string ContentType = "application/json";

    private static readonly string[] PlainNames = ContractJson.NamesOf<DocumentStepBody>();
    private static readonly string[] PutNames = ContractJson.NamesOf<PutDocumentBody>();
    private static readonly string[] PatchNames = ContractJson.NamesOf<PatchDocumentBody>();

    /// <summary>Reads the value of a step's only member. Returns null, and reads nothing, if the step is not one on a document.</summary>
    /// <returns>The step, and the conditions that it states.</returns>
    /// <exception cref="MalformedJsonException">The step is invalid.</exception>
    public static (Operation Step, Guard[] Conditions)? TryRead(ref StrictJson json, string name, int maxValueBytes, Func<string, Expiry> parseTimeToLive)
    {
        var names = name switch { "getDocument" or "deleteDocument" => PlainNames, "putDocument" => PutNames, "patchDocument" => PatchNames, _ => null };
        if (names is null)
        {
            return null;
        }

        var members = default(Members);
        for (var seen = json.StartObject(); json.TryReadName(seen, names, out var member);)
        {
            members = member is "document" or "patch"
                ? members with { Json = ReadJson(ref json, maxValueBytes) }
                : ReadMember(json, member, members, parseTimeToLive);
        }

        var key = KeyOf(json, members.Collection, members.Id);
        var step = name switch
        {
            "getDocument" => Operation.Get(key).ById(),
            "deleteDocument" => Operation.Delete(key).ById(),
            "patchDocument" => Operation.Patch(key, members.Json ?? throw json.Error("The member 'patch' is missing. It must be a JSON object.")),
            _ => Operation.Put(
                key, members.Json ?? throw json.Error("The member 'document' is missing. It must be a JSON object."), ContentType,
                members.Expiry ?? Expiry.Never, members.Lease?.Owner, members.Flags).ById(),
        };
        Guard?[] conditions =
        [
            members.Exists switch { null => null, true => Guard.Exists(key), false => Guard.NotExists(key) },
            members.Revision is { } revision ? Guard.Compare(key, CompareField.Revision, CompareOperator.Equal, revision) : null,
        ];
        return (step.In(members.Keyspace), [.. conditions.OfType<Guard>().Select(guard => guard.ById().In(members.Keyspace))]);
    }

    /// <summary>Returns the key that stands for a document in steps and guards.</summary>
    /// <exception cref="MalformedJsonException">A member is missing or invalid.</exception>
    public static StoreKey KeyOf(in StrictJson json, string? collection, string? id)
    {
        try
        {
            return DocumentIds.KeyOf(
                CollectionName.Encode(collection ?? throw json.Error("The member 'collection' is missing.")),
                id ?? throw json.Error("The member 'id' is missing."));
        }
        catch (StoreException mistake)
        {
            throw json.Error(mistake.Message, mistake.Code);
        }
    }

    /// <exception cref="StoreException">The value of the step is not JSON.</exception>
    public static void Write(Utf8JsonWriter json, Operation step)
    {
        json.WriteStartObject();
        json.WriteStartObject(
            step.Role == StepRole.Patch ? "patchDocument"u8 : step.IsRead ? "getDocument"u8 : step.IsDeletion ? "deleteDocument"u8 : "putDocument"u8);
        WriteName(json, step.Key, step.Keyspace);
        if (step.Kind == OperationKind.Put)
        {
            WriteValue(json, step);
            TransactionWriter.WriteMetadata(json, step);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    public static void WriteName(Utf8JsonWriter json, StoreKey document, string? keyspace)
    {
        json.WriteString("collection"u8, CollectionName.OfDocument(document).Span);
        json.WriteString("id"u8, DocumentIds.Of(document));
        TransactionWriter.WriteIfAny(json, "keyspace"u8, keyspace);
    }

    /// <summary>Names a document in a message.</summary>
    public static string Describe(StoreKey document) =>
        $"document '{DocumentIds.Of(document)}' of the collection '{Encoding.UTF8.GetString(CollectionName.OfDocument(document).Span)}'";

    /// <summary>Returns the error for a put or a patch whose value is not an object.</summary>
    public static StoreException NotAnObject(Operation step) => new(
        step.Role == StepRole.Patch ? ErrorCode.BadRequest : ErrorCode.InvalidDocument,
        $"The {(step.Role == StepRole.Patch ? "patch for the " : "")}{Describe(step.Key)} must be a JSON object in UTF-8 "
        + $"with at most {IndexLimits.MaxDepth} levels. Nothing changed.");

    private static void WriteValue(Utf8JsonWriter json, Operation step)
    {
        json.WritePropertyName(step.Role == StepRole.Patch ? "patch"u8 : "document"u8);
        try
        {
            json.WriteRawValue(Utf8Text.WithoutMark(step.Value.Span));
        }
        catch (Exception mistake) when (mistake is JsonException or ArgumentException)
        {
            throw NotAnObject(step);
        }
    }

    private static byte[] ReadJson(ref StrictJson json, int maxBytes)
    {
        var text = JsonMarshal.GetRawUtf8Value(json.ReadValue());
        return text.Length <= maxBytes
            ? text.ToArray()
            : throw json.Error($"The value has {text.Length} bytes. At most {maxBytes} are allowed.", ErrorCode.ValueTooLarge);
    }

    private static Members ReadMember(in StrictJson json, string name, in Members members, Func<string, Expiry> parseTimeToLive) => name switch
    {
        "collection" => members with { Collection = json.ReadText() },
        "id" => members with { Id = json.ReadText() },
        "keyspace" => members with { Keyspace = TransactionReader.ReadKeyspace(json) },
        "revision" => members with { Revision = json.ReadNumber() },
        "exists" => members with { Exists = json.ReadBoolean() },
        "lease" => members with { Lease = json.ReadText(ValueText.ParseLease) },
        "flags" => members with { Flags = (uint)json.ReadNumber(max: uint.MaxValue) },
        _ when members.Expiry is not null => throw json.Error("The expiry is given twice. Give either 'ttl' or 'expires'."),
        "ttl" => members with { Expiry = json.ReadText(parseTimeToLive) },
        _ => members with { Expiry = TransactionReader.ReadExpiryTime(json) },
    };

    private record struct Members(
        string? Collection, string? Id, string? Keyspace, byte[]? Json, Expiry? Expiry, LeaseId? Lease, uint Flags, ulong? Revision, bool? Exists);
}
