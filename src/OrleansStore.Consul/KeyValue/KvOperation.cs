using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;
using OrleansStore.Consul.Sessions;

namespace OrleansStore.Consul.KeyValue;

/// <summary>An operation on keys, named by its verb in a transaction. A request to <c>/v1/kv</c> that writes is one such operation.</summary>
/// <param name="Verb">The kind of operation.</param>
/// <param name="Key">The key, or the prefix of a tree.</param>
internal sealed record KvOperation(string Verb, byte[] Key)
{
    public const string Set = "set";
    public const string CompareAndSet = "cas";
    public const string Lock = "lock";
    public const string Unlock = "unlock";
    public const string Delete = "delete";
    public const string CompareAndDelete = "delete-cas";
    public const string DeleteTree = "delete-tree";

    private const string Get = "get";
    private const string GetOrEmpty = "get-or-empty";
    private const string GetTree = "get-tree";
    private const string CheckIndex = "check-index";
    private const string CheckSession = "check-session";
    private const string CheckNotExists = "check-not-exists";

    // The conditions of a lock, in their order.
    private const int SessionExists = 0;
    private const int IsFree = 1;

    private static readonly RangeQuery WithoutValue = new() { KeysOnly = true };

    public byte[] Value { get; init; } = [];

    public ulong Flags { get; init; }

    /// <summary>The expected revision of the key.</summary>
    public ulong Index { get; init; }

    public string? Session { get; init; }

    /// <summary>Whether the operation may change something.</summary>
    public bool IsWrite => IsPut || Verb is Delete or CompareAndDelete or DeleteTree;

    private bool IsPut => Verb is Set or CompareAndSet or Lock or Unlock;

    private StoreKey RecordKey => Key.Length > 0 ? new(NamespaceId.Default, Key) : throw ConsulException.BadRequest("Missing key name");

    private KeyRange Tree => KeyRange.Of(NamespaceId.Default, Key);

    // No session has the id 0, so a malformed id behaves like that of a session that has ended.
    private LeaseId Lease => SessionIds.Parse(Session) ?? default;

    // No revision is negative, so an index beyond the signed range matches none.
    private StepCondition HasIndex => StepCondition.ModifyRevision(RecordKey, CompareOperator.Equal, unchecked((long)Index));

    /// <summary>Reads the member <c>KV</c> of an operation in a transaction.</summary>
    public static KvOperation Read(JsonFields fields)
    {
        var operation = new KvOperation(fields.Text("Verb") ?? "", Encoding.UTF8.GetBytes(fields.Text("Key") ?? ""))
        {
            Value = fields.Base64("Value"),
            Flags = fields.Number("Flags"),
            Index = fields.Number("Index"),
            Session = fields.Text("Session"),
        };
        return operation.Key.Length > StoreLimits.MaxKeyBytes
            ? throw ConsulException.BadRequest($"A key has {operation.Key.Length} bytes, but at most {StoreLimits.MaxKeyBytes} are allowed.")
            : operation.Value.Length > ConsulCall.MaxValueBytes
            ? throw new ConsulException(StatusCodes.Status413PayloadTooLarge, $"A value is too large. The limit is {ConsulCall.MaxValueBytes} bytes.")
            : operation;
    }

    /// <summary>Returns the step that performs it. Reading a tree takes several, which only a transaction has.</summary>
    public OrderedStep ToStep() => Verb switch
    {
        Set => Put(PutOptions.KeepLease),
        CompareAndSet => Put(PutOptions.KeepLease).Requiring(HasIndex),
        Lock => Put(PutOptions.CountNewLease, Lease).Requiring(
        [
            StepCondition.Exists(SessionIds.DescriptionOf(Lease)),
            StepCondition.LeaseIs(RecordKey, null).Or(StepCondition.LeaseIs(RecordKey, Lease)),
            .. LockDelay.ConditionsFor(RecordKey),
        ]),
        Unlock => Put(PutOptions.None).Requiring(StepCondition.LeaseIs(RecordKey, Lease)),
        Delete => OrderedStep.Delete(RecordKey),
        CompareAndDelete => OrderedStep.Delete(RecordKey).Requiring(StepCondition.Missing(RecordKey).Or(HasIndex)),
        DeleteTree => OrderedStep.Delete(Tree),
        Get => OrderedStep.Read(RecordKey).Requiring(StepCondition.Exists(RecordKey)),
        GetOrEmpty => OrderedStep.Read(RecordKey),
        CheckIndex => OrderedStep.Read(RecordKey, WithoutValue).Requiring(StepCondition.Exists(RecordKey), HasIndex),
        CheckSession => OrderedStep.Read(RecordKey, WithoutValue).Requiring(StepCondition.Exists(RecordKey), StepCondition.LeaseIs(RecordKey, Lease)),
        CheckNotExists => OrderedStep.Check(StepCondition.Missing(RecordKey)),
        _ => throw ConsulException.BadRequest($"unknown KV verb \"{Verb[..Math.Min(Verb.Length, 40)]}\""),
    };

    /// <summary>Returns its steps in a transaction. A tree takes one for each part that the caller may read.</summary>
    public async ValueTask<OrderedStep[]> ToStepsWithResultAsync(ConsulCall call) =>
        Verb == GetTree ? Array.ConvertAll(await call.NarrowAsync(Tree), static part => OrderedStep.Read(part))
        : IsPut ? [ToStep(), OrderedStep.Read(RecordKey, WithoutValue)]
        : [ToStep()];

    /// <summary>Returns its entries in the response to a transaction, given the results of its steps.</summary>
    public IEnumerable<KvEntry> EntriesOf(IReadOnlyList<OrderedStepResult> results) => Verb == GetOrEmpty && results[0].Records.IsEmpty
        ? [KvEntry.Missing(RecordKey.GetText())]
        : results.Skip(IsPut ? 1 : 0).SelectMany(static result => result.Records).Select(KvEntry.Of);

    /// <summary>Whether a lock failed because its session does not exist, which is an error also outside a transaction.</summary>
    public bool LacksSession(OrderedStepResult failure) =>
        Verb == Lock && failure is { Outcome: StepOutcome.LeaseNotFound } or { Outcome: StepOutcome.ConditionFailed, Count: SessionExists };

    /// <summary>Explains a failed step in Consul's words.</summary>
    public string Explain(OrderedStepResult failure)
    {
        var key = $"\"{Encoding.UTF8.GetString(Key)}\"";
        return (Verb, failure.Count) switch
        {
            _ when failure.Outcome == StepOutcome.TooLarge => $"the transaction reads more than {OrderedTransaction.MaxResultBytes} bytes",
            _ when LacksSession(failure) => Session is null ? "missing session" : $"invalid session \"{Session}\"",
            (Lock, IsFree) => $"failed to lock key {key}, lock is already held",
            (Lock, _) => $"failed to lock key {key} due to lock delay",
            (Unlock, _) => $"failed to unlock key {key}, lock isn't held, or is held by another session",
            (CompareAndSet, _) => $"failed to set key {key}, index is stale",
            (CompareAndDelete, _) => $"failed to delete key {key}, index is stale",
            (CheckNotExists, _) => $"key {key} exists",
            (CheckIndex, > 0) => $"failed index check for key {key}, current modify index != {Index}",
            (CheckSession, > 0) => $"failed session check for key {key}, current session != \"{Session}\"",
            _ => $"key {key} doesn't exist",
        };
    }

    private OrderedStep Put(PutOptions options, LeaseId? lease = null) => OrderedStep.Put(RecordKey, Value, options | PutOptions.SkipIfEqual, lease, Flags);
}
