using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Contract;

/// <summary>Writes a <see cref="TransactionBody"/>. Each guard is one element, so that an index identifies the guard that failed.</summary>
internal static class TransactionWriter
{
    private const int BytesPerElement = 64;

    /// <summary>Writes a transaction into a new buffer, and returns that buffer.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="createBuffer">Creates a buffer with an estimated capacity.</param>
    /// <exception cref="ArgumentException">A guard cannot be expressed, for example because it lists several revisions.</exception>
    public static TBuffer Write<TBuffer>(Transaction transaction, Func<int, TBuffer> createBuffer)
        where TBuffer : IBufferWriter<byte>
    {
        var guards = transaction.Guards;
        var buffer = createBuffer(BytesPerElement
            + guards.Sum(static guard => BytesPerElement + guard.Key.Bytes.Length + (guard.Value.Length * 4 / 3))
            + transaction.AllOperations.Sum(static step => BytesPerElement + step.Key.Bytes.Length + step.ContentType.Length + (step.Value.Length * 4 / 3)));
        using var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { SkipValidation = true });
        json.WriteStartObject();
        var locks = guards.RemoveAll(static guard => guard.Kind != GuardKind.HoldsLock);
        var conditions = guards.RemoveAll(static guard => guard.Kind == GuardKind.HoldsLock);
        WriteArray(json, "if"u8, conditions, WriteGuard);
        if (!locks.IsEmpty)
        {
            WriteArray(json, "lock"u8, locks, WriteLock);
        }

        WriteArray(json, "then"u8, transaction.Operations, WriteOperation);
        if (transaction.HasOtherwise)
        {
            WriteArray(json, "else"u8, transaction.Otherwise, WriteOperation);
        }

        json.WriteEndObject();
        return buffer;
    }

    /// <summary>Writes one <see cref="PutBody"/> that is not part of a transaction.</summary>
    public static void WritePutBody(Utf8JsonWriter json, Operation put)
    {
        json.WriteStartObject();
        WriteKey(json, put.Key, isPrefix: false, range: null, put.Keyspace);
        WritePut(json, put);
        json.WriteEndObject();
    }

    private static void WriteArray<T>(Utf8JsonWriter json, ReadOnlySpan<byte> name, ImmutableArray<T> elements, Action<Utf8JsonWriter, T> write)
    {
        json.WriteStartArray(name);
        foreach (var element in elements)
        {
            write(json, element);
        }

        json.WriteEndArray();
    }

    private static void WriteLock(Utf8JsonWriter json, Guard guard) => json.WriteStringValue(guard.Keyspace is null
        ? LockToken.OfKey(guard.Key).ToString()
        : throw new ArgumentException("Over HTTP, a lock must be in the keyspace of the store that runs the transaction.", nameof(guard)));

    /// <summary>Writes a <see cref="CompareBody"/>.</summary>
    public static void WriteGuard(Utf8JsonWriter json, Guard guard)
    {
        json.WriteStartObject();
        WriteTarget(json, guard);
        var isCompare = guard.Kind is GuardKind.Compare or GuardKind.CompareRange;
        switch (guard.Kind)
        {
            case GuardKind.Exists or GuardKind.NotExists:
                json.WriteBoolean("exists"u8, guard.Kind == GuardKind.Exists);
                break;
            case GuardKind.RevisionIn or GuardKind.RevisionNotIn:
                json.WriteNumber("revision"u8, guard.Revisions is [var only]
                    ? only.Value
                    : throw new ArgumentException(
                        "Over HTTP, a guard must require exactly one revision, unless the transaction is one put that is guarded by its own key.",
                        nameof(guard)));
                break;
            case var _ when isCompare && guard.Field == CompareField.Lease:
                json.WriteString("lease"u8, guard.Lease?.ToString());
                break;
            case var _ when isCompare && guard.Field != CompareField.Value:
                json.WriteNumber(NameOf(guard.Field), guard.Number);
                break;
            default:
                json.WriteBase64String("value"u8, guard.Value.Span);
                break;
        }

        WriteIfAny(json, "op"u8, isCompare ? WireNames.Of(guard.Operator) : guard.Kind == GuardKind.RevisionNotIn ? "!=" : null);
        json.WriteEndObject();
    }

    private static void WriteTarget(Utf8JsonWriter json, Guard guard)
    {
        switch (guard.Role)
        {
            case StepRole.Document:
                DocumentStepJson.WriteName(json, guard.Key, guard.Keyspace);
                break;
            case StepRole.Job:
                JobStepJson.WriteName(json, guard);
                break;
            default:
                WriteKey(json, guard.Key, guard.Kind == GuardKind.CompareRange, guard.Range, guard.Keyspace);
                break;
        }
    }

    private static ReadOnlySpan<byte> NameOf(CompareField field) => field switch
    {
        CompareField.CreateRevision => "createRevision"u8,
        CompareField.Revision => "revision"u8,
        CompareField.Version => "version"u8,
        CompareField.Schema => "schema"u8,
        CompareField.Holders => "holders"u8,
        _ => "count"u8,
    };

    private static void WriteOperation(Utf8JsonWriter json, Operation step)
    {
        switch (step)
        {
            case { Role: StepRole.Job }:
                JobStepJson.Write(json, step);
                break;
            case { Role: StepRole.Document or StepRole.Patch }:
                DocumentStepJson.Write(json, step);
                break;
            case { Key.Namespace.BelongsToFiles: true }:
                FileStepJson.Write(json, step.ToStep());
                break;
            default:
                WriteOnRecords(json, step);
                break;
        }
    }

    private static void WriteOnRecords(Utf8JsonWriter json, Operation step)
    {
        json.WriteStartObject();
        json.WriteStartObject(step.IsRead ? "get"u8 : step.IsDeletion ? "delete"u8 : step.Kind == OperationKind.Increment ? "increment"u8 : "put"u8);
        WriteKey(json, step.Key, step.Kind == OperationKind.GetRange, step.Range, step.Keyspace);
        switch (step.Kind)
        {
            case OperationKind.Put:
                WritePut(json, step);
                break;
            case OperationKind.Increment:
                json.WriteNumber("by"u8, step.By);
                json.WriteNumber("min"u8, step.Min);
                json.WriteNumber("max"u8, step.Max);
                WriteExpiry(json, step.Expiry);
                break;
            case OperationKind.GetRange when step.Limit > 0:
                json.WriteNumber("limit"u8, step.Limit);
                break;
            case OperationKind.GetRange:
                json.WriteBoolean("count"u8, true);
                break;
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WritePut(Utf8JsonWriter json, Operation put)
    {
        json.WriteBase64String("value"u8, put.Value.Span);
        WriteIfAny(json, "contentType"u8, put.ContentType.Length > 0 ? put.ContentType : null);
        WriteMetadata(json, put);
    }

    /// <summary>Writes the expiry, the lease and the flags of a put, as far as it has them.</summary>
    public static void WriteMetadata(Utf8JsonWriter json, Operation put)
    {
        WriteExpiry(json, put.Expiry);
        WriteIfAny(json, "lease"u8, put.Owner is { } lease ? new LeaseId(lease.Id).ToString() : null);
        if (put.WideFlags != 0)
        {
            json.WriteNumber(put.UpperFlags == 0 ? "flags"u8 : "wideFlags"u8, put.WideFlags);
        }
    }

    private static void WriteExpiry(Utf8JsonWriter json, Expiry expiry)
    {
        WriteIfAny(json, "ttl"u8, expiry.Kind == ExpiryKind.After ? FormattableString.Invariant($"{expiry.Milliseconds}ms") : null);
        WriteIfAny(json, "expires"u8, expiry.Kind == ExpiryKind.At ? new WallTime(expiry.Milliseconds).ToString() : null);
    }

    private static void WriteKey(Utf8JsonWriter json, StoreKey key, bool isPrefix, KeyRange? range, string? keyspace)
    {
        var name = range is not null ? "start"u8 : isPrefix ? "prefix"u8 : key.Namespace == NamespaceId.Files ? "file"u8 : "key"u8;
        json.WriteString(name, PercentEncoding.Encode(range is { Start.IsEmpty: false } from ? from.Start.Span : key.Bytes.Span));
        WriteIfAny(json, "end"u8, range is { End.IsEmpty: false } until ? PercentEncoding.Encode(until.End.Span) : null);
        WriteIfAny(json, "keyspace"u8, keyspace);
    }

    /// <summary>Writes a member unless its text is null.</summary>
    public static void WriteIfAny(Utf8JsonWriter json, ReadOnlySpan<byte> name, string? text)
    {
        if (text is not null)
        {
            json.WriteString(name, text);
        }
    }
}
