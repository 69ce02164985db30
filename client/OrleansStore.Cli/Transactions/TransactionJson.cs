using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Transactions;

/// <summary>
/// Reads transactions in the format of the HTTP interface:
/// <c>{"guards":[{"key","revision"?,"exists"?,"value"?}],"then":[{"put":{"key","value","contentType"?,"ttl"?,"expires"?}},{"delete":{"key"}}]}</c>.
/// A plain "text" may replace the base64 "value". The format also allows <c>if</c> in place of <c>guards</c>, <c>else</c>, gets and increments.
/// </summary>
/// <remarks>Like the store, the parser rejects unknown members. A misspelt condition would otherwise be ignored silently.</remarks>
internal static partial class TransactionJson
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <summary>Reads a transaction.</summary>
    /// <exception cref="UsageException">The text is not a valid transaction. The message names the position.</exception>
    public static ParsedTransaction Read(ReadOnlyMemory<byte> text)
    {
        if (!System.Text.Unicode.Utf8.IsValid(text.Span))
        {
            throw new UsageException("The transaction is not valid UTF-8. Save the file as UTF-8.");
        }

        try
        {
            using var json = JsonDocument.Parse(text, Strict);
            return Read(json.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown when a string with an unpaired surrogate is read, which the parser accepts.
            throw new UsageException($"The transaction is not JSON: {e.Message}", e);
        }
    }

    private static ParsedTransaction Read(JsonElement root)
    {
        CheckNames(root, "transaction", "guards", "if", "then", "else");
        var guards = ImmutableArray.CreateBuilder<Guard>();
        var places = ImmutableArray.CreateBuilder<int>();
        foreach (var (element, index) in Elements(root, "guards"))
        {
            foreach (var guard in ReadGuard(element, $"guards[{index}]"))
            {
                guards.Add(guard.In(ReadKeyspace(element, $"guards[{index}]")));
                places.Add(index);
            }
        }

        foreach (var (element, index) in Elements(root, "if"))
        {
            guards.Add(ReadCompare(element, $"if[{index}]").In(ReadKeyspace(element, $"if[{index}]")));
            places.Add(index);
        }

        var otherwise = root.TryGetProperty("else", out _) ? ReadOperations(root, "else") : default;
        return new ParsedTransaction(
            new Transaction(guards.ToImmutable(), ReadOperations(root, "then"), otherwise, StoreLimits.MaxValueBytes), places.ToImmutable());
    }

    private static ImmutableArray<Operation> ReadOperations(JsonElement root, string name) =>
        [.. Elements(root, name).Select(step => ReadOperation(step.Element, $"{name}[{step.Index}]")
            .In(ReadKeyspace(step.Element.EnumerateObject().Single().Value, $"{name}[{step.Index}]")))];

    private static List<Guard> ReadGuard(JsonElement element, string place)
    {
        CheckNames(element, place, "key", "revision", "exists", "value", "text", "keyspace");
        var key = ReadKey(element, place);
        List<Guard> guards = [];
        if (element.TryGetProperty("exists", out var exists))
        {
            guards.Add(exists.ValueKind switch
            {
                JsonValueKind.True => Guard.Exists(key),
                JsonValueKind.False => Guard.NotExists(key),
                _ => throw Wrong(place, "exists is neither true nor false"),
            });
        }

        if (element.TryGetProperty("revision", out var revision))
        {
            // As in the HTTP interface, revision 0 means that the record does not exist.
            guards.Add(revision.ValueKind == JsonValueKind.Number && revision.TryGetUInt64(out var number)
                ? (number == 0 ? Guard.NotExists(key) : Guard.RevisionIn(key, new Revision(number)))
                : throw Wrong(place, "revision is no whole number"));
        }

        if (element.TryGetProperty("value", out _) || element.TryGetProperty("text", out _))
        {
            guards.Add(Guard.ValueEquals(key, ReadValue(element, place)));
        }

        return guards.Count > 0 ? guards : throw Wrong(place, "there is no condition: exists, revision, value or text");
    }

    private static Operation ReadOperation(JsonElement element, string place)
    {
        CheckNames(element, place, "put", "delete", "get", "increment");
        if (element.EnumerateObject().Count() != 1)
        {
            throw Wrong(place, "it is either a put or a delete, or a get or an increment");
        }

        if (TryReadStep(element, place) is { } step)
        {
            return step;
        }

        switch (element.TryGetProperty("put", out var put), element.TryGetProperty("delete", out var delete))
        {
            case (true, false):
                CheckNames(put, $"{place}.put", "key", "value", "text", "contentType", "ttl", "expires", "lease", "flags", "keyspace");
                return Operation.Put(
                    ReadKey(put, $"{place}.put"),
                    ReadValue(put, $"{place}.put"),
                    put.TryGetProperty("contentType", out _) ? ReadText(put, "contentType", $"{place}.put") : null,
                    ReadExpiry(put, $"{place}.put"),
                    ReadLease(put, $"{place}.put"),
                    ReadFlags(put, $"{place}.put"));
            case (false, true):
                CheckNames(delete, $"{place}.delete", "key", "keyspace");
                return Operation.Delete(ReadKey(delete, $"{place}.delete"));
            default:
                throw Wrong(place, "it is either a put or a delete, or a get or an increment");
        }
    }

    private static Expiry ReadExpiry(JsonElement put, string place)
    {
        switch (put.TryGetProperty("ttl", out _), put.TryGetProperty("expires", out _))
        {
            case (false, false):
                return Expiry.Never;
            case (true, false) when DurationOption.TryParseTimeToLive(ReadText(put, "ttl", place), out var time):
                return Expiry.After(time);
            case (false, true) when WallTime.TryParse(ReadText(put, "expires", place), out var end) && end > WallTime.Zero:
                return Expiry.At(end);
            case (true, false):
                throw Wrong(place, $"ttl is '{ReadText(put, "ttl", place)}'; it must be a time such as 30s or 10m, or never");
            case (false, true):
                throw Wrong(place, $"expires is '{ReadText(put, "expires", place)}'; it must be a time such as 2026-01-31T12:00:00Z");
            default:
                throw Wrong(place, "it has both ttl and expires");
        }
    }

    private static string? ReadKeyspace(JsonElement element, string place) =>
        element.TryGetProperty("keyspace", out _) ? ReadText(element, "keyspace", place) : null;

    private static RecordOwner? ReadLease(JsonElement put, string place) => !put.TryGetProperty("lease", out _) ? null
        : LeaseId.TryParse(ReadText(put, "lease", place), out var lease) ? lease.Owner
        : throw Wrong(place, "lease is no id of a lease");

    private static uint ReadFlags(JsonElement put, string place) => !put.TryGetProperty("flags", out var flags) ? 0
        : flags.ValueKind == JsonValueKind.Number && flags.TryGetUInt32(out var bits) ? bits
        : throw Wrong(place, $"flags is not a whole number from 0 to {uint.MaxValue}");

    private static IEnumerable<(JsonElement Element, int Index)> Elements(JsonElement root, string name) => !root.TryGetProperty(name, out var list) ? []
        : list.ValueKind == JsonValueKind.Array ? list.EnumerateArray().Select((element, index) => (element, index))
        : throw Wrong(name, "it is no array");

    private static StoreKey ReadKey(JsonElement element, string place, string name = "key")
    {
        var text = ReadText(element, name, place);
        try
        {
            return KeyText.Parse(text);
        }
        catch (UsageException e)
        {
            throw Wrong(place, e.Message.TrimEnd('.'));
        }
    }

    private static byte[] ReadValue(JsonElement element, string place)
    {
        if (element.TryGetProperty("text", out _))
        {
            return element.TryGetProperty("value", out _)
                ? throw Wrong(place, "there is a value and a text")
                : Encoding.UTF8.GetBytes(ReadText(element, "text", place));
        }

        _ = ReadText(element, "value", place);
        return element.GetProperty("value").TryGetBytesFromBase64(out var value)
            ? value
            : throw Wrong(place, "value is not base64; plain text stands in a member \"text\"");
    }

    private static string ReadText(JsonElement element, string name, string place) =>
        element.TryGetProperty(name, out var text) && text.ValueKind == JsonValueKind.String
            ? text.GetString()!
            : throw Wrong(place, $"{name} is missing, or no text");

    private static void CheckNames(JsonElement element, string place, params ReadOnlySpan<string> names)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            throw Wrong(place, "it is no object");
        }

        foreach (var member in element.EnumerateObject())
        {
            if (!names.Contains(member.Name))
            {
                throw Wrong(place, $"'{member.Name}' is no member of it; members are {string.Join(", ", names)}");
            }
        }
    }

    private static UsageException Wrong(string place, string what) => new($"The transaction is wrong at {place}: {what}.");
}
