using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Names;

namespace OrleansStore.Contract.Jobs;

/// <summary>A step of a transaction on a queue. It travels as the value of a put with <see cref="StepRole.Job"/>, whose key only names the queue.</summary>
/// <param name="Action"><see cref="QueueAction.Enqueue"/>, <see cref="QueueAction.Cancel"/> or <see cref="QueueAction.Complete"/>.</param>
/// <param name="Id">The id of a job.</param>
/// <param name="Key">The key of a job, with the prefix of its namespace.</param>
/// <param name="Value">The value of a new job.</param>
/// <param name="Delay">How long a new job waits.</param>
/// <param name="At">When a new job is due.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
/// <param name="Trace">The W3C trace parent of a new job.</param>
internal sealed record JobStep(
    [property: JsonConverter(typeof(JsonNumberEnumConverter<QueueAction>))] QueueAction Action, string? Id = null, StoreKey? Key = null,
    [property: JsonConverter(typeof(RawJsonConverter)), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value = default,
    TimeSpan? Delay = null, WallTime? At = null, WallTime? Now = null, string? Trace = null)
{
    /// <summary>Returns the step that an operation carries, and its queue.</summary>
    /// <exception cref="StoreException">The step is invalid.</exception>
    public static (QueueKeys Queue, JobStep Step) Of(Operation operation)
    {
        if (operation.Decoded is (QueueKeys known, JobStep decoded))
        {
            return (known, decoded);
        }

        var queue = QueueOf(operation.Key);
        var step = QueueJson.TryReadRecord<JobStep>(operation.Value.Span)
            ?? throw Invalid($"The step on the queue '{queue.Name}' is malformed, or its value has more than {QueueJson.MaxBodyDepth - 1} levels.");
        step.Check(queue);
        operation.Decoded = (queue, step);
        return (queue, step);
    }

    /// <summary>Returns the queue that the key of a step or a guard names.</summary>
    /// <exception cref="StoreException">Its name is invalid.</exception>
    public static QueueKeys QueueOf(StoreKey key) => new(QueueKeys.NameOf(key) ?? "");

    /// <summary>Returns the condition that a job with an id waits for its first attempt, or that none does.</summary>
    /// <exception cref="ArgumentException">The id is invalid.</exception>
    public static Guard GuardOf(QueueKeys queue, string id, bool exists) =>
        (exists ? Guard.Exists(queue.Reservation(id)) : Guard.NotExists(queue.Reservation(id))).As(StepRole.Job);

    /// <summary>Returns the id that a guard from <see cref="GuardOf"/> names; null for any other key.</summary>
    public static string? IdOf(Guard guard) => Encoding.UTF8.GetString(guard.Key.Bytes.Span[QueueOf(guard.Key).All.Length..]) is var rest
        && rest.StartsWith("ids/", StringComparison.Ordinal) ? KeyText.Decode(rest["ids/".Length..]) : null;

    /// <summary>Returns the operation that carries the step.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="number">A number that no other step of the transaction has, because the keys of its puts must differ.</param>
    public Operation ToOperation(QueueKeys queue, int number)
    {
        byte[] key = [.. queue.All, .. Encoding.ASCII.GetBytes(FormattableString.Invariant($"step/{number}"))];
        return Operation.Put(new StoreKey(NamespaceId.Default, key), QueueJson.Write(this)).As(StepRole.Job);
    }

    /// <exception cref="StoreException">The step is invalid.</exception>
    public void Check(QueueKeys queue)
    {
        var mistake = this switch
        {
            { Id: { } id } when !LayerName.IsId(id) => LayerName.InvalidId,
            { Trace.Length: > JobRecord.MaxTraceLength } => $"A trace parent has at most {JobRecord.MaxTraceLength} characters.",
            { Action: QueueAction.Enqueue, Value.ValueKind: JsonValueKind.Undefined } => "The member 'value' is missing.",
            { Action: QueueAction.Enqueue, Delay: not null, At: not null } => "Give either 'delay' or 'at'.",
            { Action: QueueAction.Enqueue } => Delay < TimeSpan.Zero || Delay > StoreLimits.MaxTimeToLive ? "A delay is from 0 to 100 years." : null,
            { Action: QueueAction.Cancel, Id: not null, Key: null } => null,
            { Action: QueueAction.Cancel, Id: null, Key: { } key } =>
                queue.StateOf(key) is null ? "The key is not that of a job of this queue. Take it from a list of the jobs." : null,
            { Action: QueueAction.Cancel } => "Give either 'id' or 'key'.",
            { Action: QueueAction.Complete, Id: null, Key: { } key } when QueueKeys.IsIn(queue.Running, key) => null,
            { Action: QueueAction.Complete } => "The key is not a receipt of this queue. Send the key that its claim has returned.",
            _ => "A transaction can only enqueue, cancel and complete jobs.",
        };
        if (mistake is not null)
        {
            throw Invalid(mistake);
        }

        if (Action == QueueAction.Enqueue)
        {
            QueueLimits.CheckValue(Value);
        }
    }

    private static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);
}
