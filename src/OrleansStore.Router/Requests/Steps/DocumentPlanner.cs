using OrleansStore.Contract;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Translates the steps and guards on documents for one plan. It reads each key once, and only for a patch or an id with two keys.</summary>
internal sealed class DocumentPlanner(StepScope scope, StepPlan plan, int maxValueBytes)
{
    private readonly Dictionary<(string?, StoreKey), StoreRecord?> _records = [];

    /// <summary>Whether a step on a document differs from the same step on the record with its key.</summary>
    public static bool NeedsPlan(Operation step) => step.Role == StepRole.Patch || DocumentIds.TwinOf(step.Key) is not null;

    /// <summary>Reads the documents of some steps and guards at once. The other methods need that.</summary>
    public async Task LoadAsync(IEnumerable<Operation> steps, IEnumerable<Guard> guards)
    {
        var named = steps.Where(static step => step is { Role: StepRole.Document or StepRole.Patch, IsDeletion: false } && NeedsPlan(step))
            .Select(static step => (step.Keyspace, step.Key))
            .Concat(guards.Where(static guard => guard.Role == StepRole.Document && DocumentIds.TwinOf(guard.Key) is not null)
                .Select(static guard => (guard.Keyspace, guard.Key)));
        var keys = named.SelectMany(static each => DocumentIds.TwinOf(each.Key) is { } twin ? new[] { each, (each.Keyspace, twin) } : [each])
            .Distinct().Where(each => !_records.ContainsKey(each)).ToArray();
        var records = new StoreRecord?[keys.Length];
        await scope.Entry.Environment.FanOut.ForEachAsync(keys.Length, async i => records[i] = await scope.ReadAsync(keys[i].Item1, keys[i].Item2));
        foreach (var (key, record) in keys.Zip(records))
        {
            _records[key] = record;
        }
    }

    public Guard Translate(Guard guard) => guard.As(StepRole.Planned, Locate(guard.Keyspace, guard.Key));

    /// <summary>Adds the operations of a step to the plan, unless it is refused.</summary>
    public (StepChoice Choice, StepRefusal? Refusal) Add(Operation step)
    {
        var key = step.IsDeletion ? step.Key : Locate(step.Keyspace, step.Key);
        var choice = new StepChoice(IsOther: key != step.Key);
        if (step.Role == StepRole.Patch)
        {
            return (choice, AddPatch(step, key));
        }

        plan.Fixed.AddRange(choice.OperationsOf(step));
        return (choice, step.Kind == OperationKind.Put && CollectionName.IdOf(key).Length > IndexLimits.MaxIdBytes ? StepRefusal.LongId : null);
    }

    private StepRefusal? AddPatch(Operation step, StoreKey key)
    {
        var record = _records[(step.Keyspace, key)];
        plan.Pin(step.Keyspace, key, record);
        using var target = record is null ? null : DocumentJson.TryParse(record.Value);
        if (record is null || target is null)
        {
            return record is null ? StepRefusal.Missing : StepRefusal.NotAnObject;
        }

        using var patch = DocumentJson.TryParse(step.Value)!;
        var merged = MergePatch.Apply(target.RootElement, patch.RootElement);
        if (merged.Length > maxValueBytes)
        {
            return StepRefusal.TooLarge;
        }

        // A put without an expiry would get the default of the keyspace.
        var expiry = record.ExpiresAt is { } end ? Expiry.At(end) : Expiry.Permanent;
        plan.Fixed.Add(Operation.Put(key, merged, DocumentStepJson.ContentType, expiry, record.Owner, record.Flags).In(step.Keyspace).As(StepRole.Planned));
        return null;
    }

    /// <summary>Returns the key that an id names now, and pins that choice.</summary>
    private StoreKey Locate(string? keyspace, StoreKey escaped)
    {
        if (DocumentIds.TwinOf(escaped) is not { } literal)
        {
            return escaped;
        }

        return PinExistence(escaped) || !PinExistence(literal) ? escaped : literal;

        bool PinExistence(StoreKey key)
        {
            var exists = _records[(keyspace, key)] is not null;
            plan.Pin((exists ? Guard.Exists(key) : Guard.NotExists(key)).In(keyspace));
            return exists;
        }
    }
}
