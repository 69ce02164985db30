using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Writes transactions in the JSON format of the HTTP API. Each guard is one element, so that an index identifies the guard that failed.</summary>
internal static partial class TransactionJson
{
    private const int BytesPerPart = 64;

    /// <summary>Writes a transaction.</summary>
    /// <returns>A buffer that the caller owns.</returns>
    /// <exception cref="ArgumentException">A guard cannot be expressed, for example because it lists several revisions.</exception>
    public static PooledBuffer Write(Transaction transaction)
    {
        foreach (var guard in transaction.Guards)
        {
            CheckCarried(guard, transaction.IsExtended);
        }

        var buffer = new PooledBuffer(Estimate(transaction));
        using var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { SkipValidation = true });
        json.WriteStartObject();

        // Use the older form if it is sufficient, because every release of the store accepts it.
        json.WriteStartArray(transaction.IsExtended ? "if"u8 : "guards"u8);
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind != GuardKind.HoldsLock)
            {
                WriteGuard(json, guard);
            }
        }

        json.WriteEndArray();
        WriteLocks(json, transaction);
        WriteOperations(json, "then"u8, transaction.Operations);
        if (transaction.HasOtherwise)
        {
            WriteOperations(json, "else"u8, transaction.Otherwise);
        }

        json.WriteEndObject();
        return buffer;
    }

    private static void WriteOperations(Utf8JsonWriter json, ReadOnlySpan<byte> name, ImmutableArray<Operation> operations)
    {
        json.WriteStartArray(name);
        foreach (var operation in operations)
        {
            WriteOperation(json, operation);
        }

        json.WriteEndArray();
    }

    private static void WriteLocks(Utf8JsonWriter json, Transaction transaction)
    {
        var isOpen = false;
        foreach (var guard in transaction.Guards)
        {
            if (guard.Kind != GuardKind.HoldsLock)
            {
                continue;
            }

            if (!isOpen)
            {
                json.WriteStartArray("lock"u8);
                isOpen = true;
            }

            json.WriteStringValue(LockToken.OfKey(guard.Key).ToString());
        }

        if (isOpen)
        {
            json.WriteEndArray();
        }
    }

    private static void CheckCarried(Guard guard, bool isExtended)
    {
        if (guard is { Kind: GuardKind.HoldsLock, Keyspace: not null })
        {
            throw new ArgumentException("Over HTTP a lock is in the keyspace of the store that gets the transaction.", nameof(guard));
        }

        if ((guard.Kind == GuardKind.RevisionNotIn && !(isExtended && guard.Revisions.Length == 1))
            || (guard.Kind == GuardKind.RevisionIn && guard.Revisions.Length != 1))
        {
            throw new ArgumentException(
                "Over HTTP a guard of a transaction names one revision, unless the transaction is a single put that is guarded by its own key.", nameof(guard));
        }
    }

    private static void WriteGuard(Utf8JsonWriter json, Guard guard)
    {
        json.WriteStartObject();
        json.WriteString(guard.Kind == GuardKind.CompareRange ? "prefix"u8 : "key"u8, KeyTarget.Encode(guard.Key.Bytes));
        WriteKeyspace(json, guard.Keyspace);
        switch (guard.Kind)
        {
            case GuardKind.Compare or GuardKind.CompareRange:
                WriteCompare(json, guard);
                break;
            case GuardKind.RevisionNotIn:
                json.WriteNumber("revision"u8, guard.Revisions[0].Value);
                json.WriteString("op"u8, "!="u8);
                break;
            case GuardKind.Exists or GuardKind.NotExists:
                json.WriteBoolean("exists"u8, guard.Kind == GuardKind.Exists);
                break;
            case GuardKind.RevisionIn:
                json.WriteNumber("revision"u8, guard.Revisions[0].Value);
                break;
            default:
                json.WriteBase64String("value"u8, guard.Value.Span);
                break;
        }

        json.WriteEndObject();
    }

    private static void WriteOperation(Utf8JsonWriter json, Operation operation)
    {
        json.WriteStartObject();
        if (operation.Kind == OperationKind.Put)
        {
            json.WriteStartObject("put"u8);
            json.WriteString("key"u8, KeyTarget.Encode(operation.Key.Bytes));
            json.WriteBase64String("value"u8, operation.Value.Span);
            if (operation.ContentType.Length > 0)
            {
                json.WriteString("contentType"u8, operation.ContentType);
            }

            WriteExpiry(json, operation.Expiry);
            if (operation.Owner is { } lease)
            {
                json.WriteString("lease"u8, new LeaseId(lease.Id).ToString());
            }

            if (operation.Flags != 0)
            {
                json.WriteNumber("flags"u8, operation.Flags);
            }
        }
        else
        {
            WriteStep(json, operation);
        }

        WriteKeyspace(json, operation.Keyspace);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteKeyspace(Utf8JsonWriter json, string? keyspace)
    {
        if (keyspace is not null)
        {
            json.WriteString("keyspace"u8, keyspace);
        }
    }

    private static void WriteExpiry(Utf8JsonWriter json, Expiry expiry)
    {
        if (expiry.Kind == ExpiryKind.After)
        {
            json.WriteString("ttl"u8, string.Create(CultureInfo.InvariantCulture, $"{expiry.Milliseconds}ms"));
        }
        else if (expiry.Kind == ExpiryKind.At)
        {
            json.WriteString("expires"u8, new WallTime(expiry.Milliseconds).ToString());
        }
    }

    private static int Estimate(Transaction transaction)
    {
        var bytes = BytesPerPart;
        foreach (var guard in transaction.Guards)
        {
            bytes += BytesPerPart + guard.Key.Bytes.Length + (guard.Value.Length * 4 / 3);
        }

        foreach (var operation in transaction.AllOperations)
        {
            bytes += BytesPerPart + operation.Key.Bytes.Length + operation.ContentType.Length + (operation.Value.Length * 4 / 3);
        }

        return bytes;
    }
}
