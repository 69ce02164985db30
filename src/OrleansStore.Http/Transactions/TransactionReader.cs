using System.Collections.Immutable;
using System.Text;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Transactions;

/// <summary>Reads the body of a transaction.</summary>
/// <remarks>
/// The conditions are in <c>if</c>, or in <c>guards</c> in the older format. An element of <c>guards</c> may state several conditions on its key. Each becomes
/// a guard, and a failure of any of them reports the index of that element.
/// </remarks>
/// <param name="maxValueBytes">The longest value allowed.</param>
internal sealed partial class TransactionReader(int maxValueBytes)
{
    private static readonly string[] BodyNames = ["guards", "if", "then", "else", "lock"];
    private static readonly string[] GuardNames = ["key", "revision", "exists", "value", "text", "keyspace"];
    private static readonly string[] OperationNames = ["put", "delete", "get", "increment"];
    private static readonly string[] PutNames = ["key", "value", "text", "contentType", "ttl", "expires", "lease", "flags", "keyspace"];
    private static readonly string[] DeleteNames = ["key", "keyspace"];

    private readonly ImmutableArray<Guard>.Builder _guards = ImmutableArray.CreateBuilder<Guard>();
    private readonly List<Guard> _locks = [];
    private readonly ImmutableArray<int>.Builder _places = ImmutableArray.CreateBuilder<int>();
    private int _steps;
    private long _bytes;

    // The keyspace of the guard or operation that is being read.
    private string? _keyspace;

    /// <summary>Reads a body.</summary>
    /// <param name="body">The body; nothing of it is kept.</param>
    /// <exception cref="MalformedJsonException">The body is not a transaction, or one of its limits is exceeded.</exception>
    public ParsedTransaction Read(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body);
        var seen = json.StartObject();
        ImmutableArray<Operation> operations = [];
        ImmutableArray<Operation> otherwise = default;
        while (json.TryReadName(seen, BodyNames, out var name))
        {
            json.StartArray();
            switch (name)
            {
                case "then":
                    operations = ReadOperations(ref json);
                    break;
                case "else":
                    otherwise = ReadOperations(ref json);
                    break;
                case "lock":
                    for (var i = 0; json.TryReadElement(i, StoreLimits.MaxGuards); i++)
                    {
                        var tokens = LockToken.TryParseList(json.ReadText(), out var parsed) ? parsed : throw json.Error(LockTarget.Mistake);
                        _locks.AddRange(tokens.Select(Guard.HoldsLock));
                    }

                    break;
                default:
                    ReadGuards(ref json, isOlderForm: name == "guards");
                    break;
            }
        }

        json.End();
        if (seen.Contains("guards") && seen.Contains("if"))
        {
            throw json.Error("What decides stands in if, or in the older form in guards; not in both.");
        }

        if (_guards.Count == 0 && (operations.IsEmpty || !otherwise.IsDefault))
        {
            throw json.Error(otherwise.IsDefault ? "There is neither a guard nor an operation." : "There is an else and nothing that decides.");
        }

        // Locks are checked first. A lost lock has its own error, so it needs no index among the guards.
        _guards.InsertRange(0, _locks);
        _places.InsertRange(0, _locks.Select(static _ => 0));
        if (_guards.Count > StoreLimits.MaxGuards)
        {
            throw json.Error($"There are more than {StoreLimits.MaxGuards} locks and conditions.");
        }

        var transaction = new Transaction(_guards.ToImmutable(), operations, otherwise, maxValueBytes);
        var hasOperations = !seen.Contains("if") && !transaction.IsExtended;
        return new ParsedTransaction(transaction, _places.ToImmutable(), hasOperations, HasResults: !hasOperations || !seen.Contains("guards"));
    }

    private void ReadGuards(ref StrictJson json, bool isOlderForm)
    {
        for (var i = 0; json.TryReadElement(i, StoreLimits.MaxGuards); i++)
        {
            if (isOlderForm)
            {
                ReadGuard(ref json, i);
            }
            else
            {
                AddGuard(ref json, ReadCompare(ref json), i);
            }
        }
    }

    private ImmutableArray<Operation> ReadOperations(ref StrictJson json)
    {
        var operations = ImmutableArray.CreateBuilder<Operation>();
        HashSet<(StoreKey, string?)> changed = [];

        // The limit applies to both branches together.
        for (var i = 0; json.TryReadElement(i, StoreLimits.MaxOperations - _steps); i++)
        {
            operations.Add(ReadOperation(ref json, changed));
        }

        _steps += operations.Count;
        return operations.DrainToImmutable();
    }

    private void ReadGuard(ref StrictJson json, int place)
    {
        StoreKey? key = null;
        ulong? revision = null;
        bool? exists = null;
        byte[]? value = null;
        var seen = json.StartObject();
        while (TryReadMember(ref json, seen, GuardNames, out var name))
        {
            switch (name)
            {
                case "key":
                    key = ReadKey(ref json);
                    break;
                case "revision":
                    revision = json.ReadNumber();
                    break;
                case "exists":
                    exists = json.ReadBoolean();
                    break;
                default:
                    value = ReadValue(ref json, isText: name == "text", isGiven: value is not null);
                    break;
            }
        }

        var guarded = key ?? throw json.Error("The key is missing.");
        if (revision is null && exists is null && value is null)
        {
            throw json.Error("The guard states no condition: revision, exists, value or text.");
        }

        AddGuard(ref json, exists switch { null => null, true => Guard.Exists(guarded), false => Guard.NotExists(guarded) }, place);

        // No record has revision 0, so 0 means "does not exist".
        AddGuard(
            ref json,
            revision switch { null => null, 0 => Guard.NotExists(guarded), { } number => Guard.RevisionIn(guarded, new Revision(number)) },
            place);
        AddGuard(ref json, value is not null ? Guard.ValueEquals(guarded, value) : null, place);
    }

    private void AddGuard(ref StrictJson json, Guard? guard, int place)
    {
        if (guard is null)
        {
            return;
        }

        if (_guards.Count == StoreLimits.MaxGuards)
        {
            throw json.Error($"The guards state more than {StoreLimits.MaxGuards} conditions.");
        }

        Count(ref json, guard.Key.Bytes.Length);
        _guards.Add(guard.In(_keyspace));
        _places.Add(place);
    }

    private Operation ReadOperation(ref StrictJson json, HashSet<(StoreKey, string?)> changed)
    {
        Operation? operation = null;
        var seen = json.StartObject();
        while (json.TryReadName(seen, OperationNames, out var name))
        {
            if (operation is not null)
            {
                throw json.Error($"An operation is one of {string.Join(", ", OperationNames)}.");
            }

            operation = name switch
            {
                "put" => ReadPut(ref json),
                "delete" => ReadDelete(ref json),
                "get" => ReadGet(ref json),
                _ => ReadIncrement(ref json),
            };
            operation = operation.In(_keyspace);
            if (!operation.IsRead && !changed.Add((operation.Key, _keyspace)))
            {
                throw json.Error("Another operation changes the same key.");
            }
        }

        return operation ?? throw json.Error($"The operation is none of {string.Join(", ", OperationNames)}.");
    }

    private Operation ReadPut(ref StrictJson json)
    {
        StoreKey? key = null;
        byte[]? value = null;
        string? contentType = null;
        Expiry? expiry = null;
        LeaseId? lease = null;
        var flags = 0u;
        var seen = json.StartObject();
        while (TryReadMember(ref json, seen, PutNames, out var name))
        {
            switch (name)
            {
                case "key":
                    key = ReadKey(ref json);
                    break;
                case "value" or "text":
                    value = ReadValue(ref json, isText: name == "text", isGiven: value is not null);
                    break;
                case "contentType":
                    contentType = ReadContentType(ref json);
                    break;
                case "lease":
                    lease = LeaseId.TryParse(json.ReadText(), out var named) ? named : throw json.Error(LeaseTarget.Mistake);
                    break;
                case "flags":
                    flags = json.ReadNumber() is <= uint.MaxValue and var bits ? (uint)bits : throw json.Error($"A number up to {uint.MaxValue} is expected.");
                    break;
                default:
                    expiry = expiry is null ? ReadExpiry(ref json, name) : throw json.Error("The end of the record is given twice, as ttl and as expires.");
                    break;
            }
        }

        var put = key ?? throw json.Error("The key is missing.");
        Count(ref json, put.Bytes.Length);
        return Operation.Put(
            put,
            value ?? throw json.Error("The value is missing: it stands in value as base64, or in text as it is."),
            contentType,
            expiry ?? Expiry.Never,
            lease?.Owner,
            flags);
    }

    private static Expiry ReadExpiry(ref StrictJson json, string name)
    {
        if (name == "ttl")
        {
            return DurationText.TryReadTimeToLive(json.ReadText(), out var expiry)
                ? expiry
                : throw json.Error("A time of at least 1ms is expected, as 500ms, 30s, 10m, 24h or 7d; or never.");
        }

        var end = json.ReadTime();
        return end > WallTime.Zero ? Expiry.At(end) : throw json.Error("A time after 1970-01-01T00:00:00Z is expected.");
    }

    private Operation ReadDelete(ref StrictJson json)
    {
        StoreKey? key = null;
        var seen = json.StartObject();
        while (TryReadMember(ref json, seen, DeleteNames, out _))
        {
            key = ReadKey(ref json);
        }

        var deleted = key ?? throw json.Error("The key is missing.");
        Count(ref json, deleted.Bytes.Length);
        return Operation.Delete(deleted);
    }

    /// <summary>Advances to the next member of a guard or operation. A <c>keyspace</c> member is consumed and remembered.</summary>
    private bool TryReadMember(ref StrictJson json, HashSet<string> seen, string[] names, out string name)
    {
        _keyspace = seen.Count == 0 ? null : _keyspace;
        while (json.TryReadName(seen, names, out name))
        {
            if (name != "keyspace")
            {
                return true;
            }

            _keyspace = json.ReadText() is { Length: >= 1 and <= Placement.Keyspace.MaxNameLength } text
                ? text
                : throw json.Error("The name of a keyspace is expected.");
        }

        return false;
    }

    private static StoreKey ReadKey(ref StrictJson json) =>
        KeyText.TryRead(json.ReadText(), out var key, out var problem)
            ? key
            : throw new MalformedJsonException(json.Pointer, problem.Detail) { Type = problem.Type };

    private byte[] ReadValue(ref StrictJson json, bool isText, bool isGiven)
    {
        if (isGiven)
        {
            throw json.Error("The value is given twice, as value and as text.");
        }

        var value = isText ? Encoding.UTF8.GetBytes(json.ReadText()) : json.ReadBytes();
        if (value.Length > maxValueBytes)
        {
            throw new MalformedJsonException(json.Pointer, $"The value has {value.Length} bytes; at most {maxValueBytes} are taken.")
            {
                Type = ProblemTypes.ValueTooLarge
            };
        }

        Count(ref json, value.Length);
        return value;
    }

    private string ReadContentType(ref StrictJson json)
    {
        var text = json.ReadText();
        Count(ref json, text.Length);
        return RequestHeaders.IsContentType(text)
            ? text
            : throw json.Error($"A content type has at most {StoreLimits.MaxContentTypeBytes} characters of printable ASCII.");
    }

    private void Count(ref StrictJson json, int bytes)
    {
        _bytes += bytes;
        if (_bytes > StoreLimits.MaxTransactionBytes)
        {
            throw new MalformedJsonException(json.Pointer, $"Keys and values have more than {StoreLimits.MaxTransactionBytes} bytes together.")
            {
                Type = ProblemTypes.ValueTooLarge
            };
        }
    }
}
