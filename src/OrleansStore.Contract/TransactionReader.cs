using System.Collections.Immutable;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Contract;

/// <summary>Reads one <see cref="TransactionBody"/>.</summary>
/// <remarks>
/// An element of <c>guards</c> may state several conditions on its key. Each becomes a guard, and a failure of any of them reports the index of that element.
/// </remarks>
/// <param name="maxValueBytes">The longest value allowed.</param>
/// <param name="parseKey">Parses a key, like <see cref="ValueText.ParseKey"/>.</param>
/// <param name="parseTimeToLive">Parses a time to live, like <see cref="ValueText.ParseTimeToLive"/>.</param>
internal sealed class TransactionReader(int maxValueBytes, Func<string, StoreKey> parseKey, Func<string, Expiry> parseTimeToLive)
{
    private const int DefaultLimit = 100;
    private const int MaxKeyspaceLength = 63;

    // The value of a job lies in a step, in its object, in a branch, in the transaction.
    private const int MaxDepth = QueueJson.MaxBodyDepth + 3;

    private static readonly string[] BodyNames = ContractJson.NamesOf<TransactionBody>();
    private static readonly string[] GuardNames = ContractJson.NamesOf<GuardBody>();
    private static readonly string[] CompareNames = ContractJson.NamesOf<CompareBody>();
    private static readonly string[] StepNames = ContractJson.NamesOf<StepBody>();
    private static readonly string[] PutNames = ContractJson.NamesOf<PutBody>();
    private static readonly string[] DeleteNames = ContractJson.NamesOf<DeleteBody>();
    private static readonly string[] GetNames = ContractJson.NamesOf<GetBody>();
    private static readonly string[] IncrementNames = ContractJson.NamesOf<IncrementBody>();
    private static readonly string[] ComparedNames =
        [.. CompareNames.Except(["key", "prefix", "start", "end", "op", "keyspace", "file", "collection", "queue", "id"])];
    private static readonly string OneOperation = $"An operation must have exactly one of {string.Join(", ", StepNames)}.";

    private readonly List<Guard> _locks = [];
    private readonly List<Guard> _guards = [];
    private readonly List<int> _places = [];
    private readonly List<(Guard Guard, int Step)> _stepConditions = [];
    private int _conditions;
    private int _steps;
    private long _bytes;

    /// <summary>Reads a body. The result does not refer to it.</summary>
    /// <exception cref="MalformedJsonException">The body is not a transaction, or one of its limits is exceeded.</exception>
    public ParsedTransaction Read(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body, MaxDepth) { OmitsNulls = true };
        var seen = json.StartObject();
        ImmutableArray<Operation> operations = [];
        ImmutableArray<Operation> otherwise = default;
        while (json.TryReadName(seen, BodyNames, out var name))
        {
            if (name == "then")
            {
                operations = ReadOperations(ref json, allowsConditions: true);
            }
            else if (name == "else")
            {
                otherwise = ReadOperations(ref json, allowsConditions: false);
            }
            else
            {
                ReadConditions(ref json, name);
            }
        }

        json.End();
        _guards.AddRange(_stepConditions.Select(static each => each.Guard));
        _places.AddRange(_stepConditions.Select(each => _conditions + each.Step));
        var mistake = seen.Contains("guards") && seen.Contains("if") ? "The transaction has both 'if' and 'guards'. Put all conditions in one of them."
            : _guards.Count == 0 && !otherwise.IsDefault ? "The transaction has an 'else' but no condition."
            : _guards.Count == 0 && operations.IsEmpty ? "The transaction has neither a condition nor an operation."
            : _guards.Count + _locks.Count > StoreLimits.MaxGuards ? $"The transaction has more than {StoreLimits.MaxGuards} locks and conditions."
            : null;

        // Locks are checked first. A lost lock has its own error, so it needs no index among the guards.
        var transaction = mistake is null ? Create(json, [.. _locks, .. _guards], operations, otherwise) : throw json.Error(mistake);
        var hasOperations = !seen.Contains("if") && !transaction.IsExtended && !transaction.HasRoles;
        return new ParsedTransaction(transaction, [.. new int[_locks.Count], .. _places], hasOperations, !hasOperations || !seen.Contains("guards"));
    }

    /// <summary>Reads one <see cref="PutBody"/> that is not part of a transaction.</summary>
    /// <exception cref="MalformedJsonException">It is invalid.</exception>
    public Operation ReadPutBody(ref StrictJson json)
    {
        _bytes = 0;
        return ReadOperation(ref json, "put");
    }

    /// <summary>Reads one <see cref="CompareBody"/> that is not part of a transaction.</summary>
    /// <exception cref="MalformedJsonException">It is invalid.</exception>
    public static Guard ReadCompare(ReadOnlySpan<byte> body)
    {
        var json = new StrictJson(body) { OmitsNulls = true };
        var members = new TransactionReader(StoreLimits.MaxValueBytes, ValueText.ParseKey, ValueText.ParseTimeToLive).ReadMembers(ref json, CompareNames);
        return Bound(ToCompare(json, members), members);
    }

    public static string ReadKeyspace(in StrictJson json) => json.ReadText() is { Length: >= 1 and <= MaxKeyspaceLength } keyspace
        ? keyspace
        : throw json.Error($"The name of a keyspace must have from 1 to {MaxKeyspaceLength} characters.");

    public static Expiry ReadExpiryTime(in StrictJson json) => json.ReadText(ValueText.ParseTime) is var end && end > WallTime.Zero
        ? Expiry.At(end)
        : throw json.Error("The time must be after 1970-01-01T00:00:00Z.");

    private static Transaction Create(in StrictJson json, ImmutableArray<Guard> guards, ImmutableArray<Operation> then, ImmutableArray<Operation> otherwise)
    {
        try
        {
            return new Transaction(guards, then, otherwise, StoreLimits.MaxValueBytes);
        }
        catch (ArgumentException mistake)
        {
            // The reader has checked each element, but not which kinds can be combined.
            throw json.Error(mistake.Message);
        }
    }

    private void ReadConditions(ref StrictJson json, string name)
    {
        for (var i = 0; json.TryReadElement(i, StoreLimits.MaxGuards); i++)
        {
            if (name == "lock")
            {
                var tokens = LockToken.TryParseList(json.ReadText(), out var parsed) ? parsed : throw json.Error(ValueText.InvalidLock);
                _locks.AddRange(tokens.Select(Guard.HoldsLock));
                continue;
            }

            var members = ReadMembers(ref json, name == "if" ? CompareNames : GuardNames);
            foreach (var guard in name == "if" ? [Bound(ToCompare(json, members), members)] : ToGuards(json, members))
            {
                _guards.Add(_guards.Count < StoreLimits.MaxGuards
                    ? guard.In(members.Keyspace)
                    : throw json.Error($"The transaction has more than {StoreLimits.MaxGuards} conditions."));
                _places.Add(i);
                _conditions = i + 1;
                Count(json, guard.Key.Bytes.Length);
            }
        }
    }

    private ImmutableArray<Operation> ReadOperations(ref StrictJson json, bool allowsConditions)
    {
        var operations = ImmutableArray.CreateBuilder<Operation>();
        HashSet<(StoreKey, string?)> changed = [];

        // The limit applies to both branches together.
        for (var i = 0; json.TryReadElement(i, StoreLimits.MaxOperations - _steps); i++)
        {
            Operation? operation = null;
            var seen = json.StartObject();
            while (json.TryReadName(seen, StepNames, out var name))
            {
                operation = operation is null
                    ? TryReadNamedStep(ref json, name, i, allowsConditions) ?? ReadOperation(ref json, name)
                    : throw json.Error(OneOperation);
                if ((operation is { IsRead: false, Range: null } && !changed.Add((operation.Key, operation.Keyspace)))
                    || (name == "moveFile" && !changed.Add((new StoreKey(NamespaceId.Files, operation.Value), null))))
                {
                    var subject = operation.Key.Namespace.BelongsToFiles ? "file" : operation.Role == StepRole.Record ? "key" : "document";
                    throw json.Error($"The {subject} is changed twice. Only one operation of a branch may change it.");
                }
            }

            operations.Add(operation ?? throw json.Error(OneOperation));
        }

        _steps += operations.Count;
        return operations.DrainToImmutable();
    }

    /// <summary>Reads a step on a document or a job. Returns null, and reads nothing, for any other step.</summary>
    private Operation? TryReadNamedStep(ref StrictJson json, string name, int index, bool allowsConditions)
    {
        var (step, conditions) = DocumentStepJson.TryRead(ref json, name, maxValueBytes, parseTimeToLive) ?? (JobStepJson.TryRead(ref json, name, index)!, []);
        if (conditions.Length > 0 && !allowsConditions)
        {
            throw json.Error("A step of 'else' cannot have 'revision' or 'exists', because the conditions of a transaction select its branch.");
        }

        _stepConditions.AddRange(conditions.Select(guard => (guard, index)));
        Count(json, step is null ? 0 : step.Key.Bytes.Length + step.Value.Length);
        return step;
    }

    private Operation ReadOperation(ref StrictJson json, string name)
    {
        if (FileStepJson.TryRead(ref json, name, parseTimeToLive) is { } onFile)
        {
            Count(json, onFile.Key.Bytes.Length + onFile.Value.Length);
            return onFile;
        }

        var members = ReadMembers(ref json, name switch { "put" => PutNames, "delete" => DeleteNames, "get" => GetNames, _ => IncrementNames });
        var key = members.Key;
        Count(json, key.Bytes.Length);
        var operation = name switch
        {
            "put" => Operation.Put(
                key, members.Value ?? throw json.Error("The value is missing. Give it as base64 in 'value', or as plain text in 'text'."),
                members.ContentType, members.Expiry ?? Expiry.Never, members.Lease?.Owner).WithWideFlags(members.Flags ?? 0),
            "delete" => members.IsPrefix ? Operation.DeleteRange(members.Range ?? KeyRange.Of(key.Namespace, key.Bytes)) : Operation.Delete(key),
            "get" => (members.IsPrefix, members.Limit, members.Counts) switch
            {
                (false, null, null) => Operation.Get(key),
                (true, null, true) => Operation.CountRange(key),
                (true, var limit, not true) => Operation.GetRange(key, limit ?? DefaultLimit),
                _ => throw json.Error("'limit' and 'count' need a prefix or a range, and cannot be combined."),
            },
            _ => members.Min <= members.Max
                ? Operation.Increment(key, members.By, members.Min, members.Max).WithInitialExpiry(members.Expiry ?? Expiry.Never)
                : throw json.Error("'min' is above 'max'."),
        };
        return (members.Range is { } range ? operation.Over(range) : operation).In(members.Keyspace);
    }

    private static Guard Bound(Guard guard, in Members members) => members.Range is { } range ? guard.Over(range) : guard.As(members.Role);

    private static Guard[] ToGuards(in StrictJson json, in Members members)
    {
        var key = members.Key;

        // No record has revision 0, so 0 means "does not exist".
        Guard?[] stated =
        [
            members.Exists switch { null => null, true => Guard.Exists(key), false => Guard.NotExists(key) },
            members.Number switch { null => null, 0 => Guard.NotExists(key), { } number => Guard.RevisionIn(key, new Revision(number)) },
            members.Value is { } value ? Guard.ValueEquals(key, value) : null,
        ];
        return stated is [null, null, null]
            ? throw json.Error("The guard has no condition. Add revision, exists, value or text.")
            : [.. stated.OfType<Guard>()];
    }

    private static Guard ToCompare(in StrictJson json, in Members members)
    {
        var (key, op, isPrefix, number) = (members.Key, members.Operator, members.IsPrefix, members.Number.GetValueOrDefault());
        var mustExist = members.Exists == (op == CompareOperator.Equal);
        return members.Compared switch
        {
            null => throw json.Error($"The compare has no field. Add one of {string.Join(", ", ComparedNames)}."),
            "value" or "text" or "count" or "schema" or "holders" when key.Namespace == NamespaceId.Files =>
                throw json.Error($"'{members.Compared}' cannot be compared for a file. Use exists, revision, createRevision or lease."),
            "version" when key.Namespace == NamespaceId.Files => CompareNumber(CompareField.Revision),
            "lease" or "exists" when op is not (CompareOperator.Equal or CompareOperator.NotEqual) =>
                throw json.Error($"'{members.Compared}' can only be compared with = or !=."),
            "lease" => isPrefix ? Guard.CompareRangeLease(key, op, members.Lease) : Guard.CompareLease(key, op, members.Lease),
            "value" or "text" => isPrefix ? Guard.CompareRange(key, op, members.Value) : Guard.Compare(key, op, members.Value),
            "exists" when isPrefix => Guard.CompareRange(key, CompareField.Count, mustExist ? CompareOperator.Greater : CompareOperator.Equal, 0),
            "exists" => mustExist ? Guard.Exists(key) : Guard.NotExists(key),
            "count" => isPrefix ? Guard.CompareRange(key, CompareField.Count, op, number) : throw json.Error("'count' needs a prefix or a range."),
            "schema" or "holders" when isPrefix => throw json.Error($"'{members.Compared}' needs a key, not a prefix or a range."),
            "schema" => CompareNumber(CompareField.Schema),
            "holders" => CompareNumber(CompareField.Holders),
            "createRevision" => CompareNumber(CompareField.CreateRevision),
            "revision" => CompareNumber(CompareField.Revision),
            _ => CompareNumber(CompareField.Version),
        };

        Guard CompareNumber(CompareField field) => isPrefix ? Guard.CompareRange(key, field, op, number) : Guard.Compare(key, field, op, number);
    }

    private Members ReadMembers(ref StrictJson json, string[] names)
    {
        var members = new Members { Operator = CompareOperator.Equal, By = 1, Min = long.MinValue, Max = long.MaxValue };
        var seen = json.StartObject();
        while (json.TryReadName(seen, names, out var name, keptNull: "lease"))
        {
            if (json.TokenType == JsonTokenType.Null)
            {
                continue;
            }

            if (names == CompareNames && ComparedNames.Contains(name))
            {
                members.Compared = members.Compared is null ? name : throw json.Error("A compare has one field. Use a second compare for this one.");
            }

            members = ReadMember(json, name, members);
        }

        // A lease of null stands for no lease, unless the compare has another field.
        members.Compared ??= names == CompareNames && seen.Contains("lease") ? "lease" : null;
        if ((members.Collection ?? members.Queue ?? members.Id) is not null)
        {
            return WithNamedKey(json, members);
        }

        if (!members.Start.IsDefault || !members.End.IsDefault)
        {
            var range = members.Key.IsDefault || members.IsPrefix
                ? KeyRange.Of(NamespaceId.Default, members.Key.Bytes, members.Start.Bytes, members.End.Bytes)
                : throw json.Error("'start' and 'end' take the place of 'key' or 'file'. They can only be combined with 'prefix'.");
            Count(json, range.End.Length);
            return members with { Key = range.FirstKey, IsPrefix = true, Range = range };
        }

        return members.Key.IsDefault ? throw json.Error(names.Contains("prefix") ? "The key or prefix is missing." : "The key is missing.") : members;
    }

    private static Members WithNamedKey(in StrictJson json, in Members members) => members switch
    {
        { Key.IsDefault: false } or { Start.IsDefault: false } or { End.IsDefault: false } or { Collection: not null, Queue: not null } =>
            throw json.Error("A compare names a key, a range, a file, a document or a job. Give only one of them."),
        { Queue: not null, Compared: not "exists" } => throw json.Error("Only 'exists' can be compared for a job."),
        { Queue: { } queue } => members with { Key = JobStepJson.KeyOf(json, queue, members.Id), Role = StepRole.Job },
        _ => members with { Key = DocumentStepJson.KeyOf(json, members.Collection, members.Id), Role = StepRole.Document },
    };

    private Members ReadMember(in StrictJson json, string name, in Members members) => name switch
    {
        "key" or "prefix" or "file" when !members.Key.IsDefault => throw json.Error(
            name == "file" || members.Key.Namespace == NamespaceId.Files ? "'file' takes the place of 'key' or 'prefix'. Give only one of them."
            : "Give either 'key' or 'prefix', not both."),
        "file" => members with { Key = FileLimits.KeyOf(json.ReadText(FileText.ParsePath)) },
        "key" or "prefix" => members with { Key = json.ReadText(parseKey), IsPrefix = name == "prefix" },
        "collection" => members with { Collection = json.ReadText() },
        "queue" => members with { Queue = json.ReadText() },
        "id" => members with { Id = json.ReadText() },
        "start" => members with { Start = json.ReadText(parseKey) },
        "end" => members with { End = json.ReadText(parseKey) },
        "value" or "text" when members.Value is not null => throw json.Error("The value is given twice. Give either 'value' or 'text'."),
        "value" => members with { Value = CheckValue(json, json.ReadBytes()) },
        "text" => members with { Value = CheckValue(json, Encoding.UTF8.GetBytes(json.ReadText())) },
        "contentType" => members with { ContentType = ReadContentType(json) },
        "ttl" or "expires" when members.Expiry is not null => throw json.Error("The expiry is given twice. Give either 'ttl' or 'expires'."),
        "ttl" => members with { Expiry = json.ReadText(parseTimeToLive) },
        "expires" => members with { Expiry = ReadExpiryTime(json) },
        "lease" => members with { Lease = json.ReadText(ValueText.ParseLease) },
        "flags" or "wideFlags" when members.Flags is not null => throw json.Error("The flags are given twice. Give either 'flags' or 'wideFlags'."),
        "flags" or "wideFlags" => members with { Flags = json.ReadNumber(max: name == "flags" ? uint.MaxValue : ulong.MaxValue) },
        "exists" => members with { Exists = json.ReadBoolean() },
        "count" when members.Compared == name => members with { Number = json.ReadNumber(max: (ulong)StoreLimits.MaxRangeRecords) },
        "count" => members with { Counts = json.ReadBoolean() },
        "limit" => members with { Limit = (int)json.ReadNumber(1, ScanRequest.MaxLimit) },
        "by" => members with { By = json.ReadInteger() },
        "min" => members with { Min = json.ReadInteger() },
        "max" => members with { Max = json.ReadInteger() },
        "op" => members with { Operator = json.ReadText(WireNames.ParseOperator) },
        "keyspace" => members with { Keyspace = ReadKeyspace(json) },
        "createRevision" or "revision" or "version" or "schema" or "holders" => members with { Number = json.ReadNumber() },
        _ => throw new UnreachableException($"The member '{name}' is declared, but is not read."),
    };

    private byte[] CheckValue(in StrictJson json, byte[] value)
    {
        Count(json, value.Length <= maxValueBytes
            ? value.Length
            : throw json.Error($"The value has {value.Length} bytes. At most {maxValueBytes} are allowed.", ErrorCode.ValueTooLarge));
        return value;
    }

    private string ReadContentType(in StrictJson json)
    {
        var text = json.ReadText();
        Count(json, text.Length);
        return ValueText.IsContentType(text)
            ? text
            : throw json.Error($"A content type must have at most {StoreLimits.MaxContentTypeBytes} characters of printable ASCII.");
    }

    private void Count(in StrictJson json, int bytes) => _bytes = _bytes + bytes <= StoreLimits.MaxTransactionBytes
        ? _bytes + bytes
        : throw json.Error($"The keys and values have more than {StoreLimits.MaxTransactionBytes} bytes together.", ErrorCode.ValueTooLarge);

    /// <summary>The members of one condition or operation. <c>Compared</c> is the name of the field that a compare tests.</summary>
    private record struct Members(
        StoreKey Key, bool IsPrefix, string? Keyspace, byte[]? Value, string? ContentType, Expiry? Expiry, LeaseId? Lease, ulong? Flags, string? Compared,
        CompareOperator Operator, ulong? Number, bool? Exists, int? Limit, bool? Counts, long By, long Min, long Max, StoreKey Start, StoreKey End,
        KeyRange? Range, string? Collection, string? Queue, string? Id, StepRole Role);
}
