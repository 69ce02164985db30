using System.Text.Json;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;

namespace OrleansStore.Contract;

/// <summary>Reads and writes the steps on jobs of a <see cref="TransactionBody"/>.</summary>
internal static class JobStepJson
{
    private static readonly string[] EnqueueNames = ContractJson.NamesOf<EnqueueStepBody>();
    private static readonly string[] CancelNames = ContractJson.NamesOf<CancelJobBody>();
    private static readonly string[] CompleteNames = ContractJson.NamesOf<CompleteJobBody>();

    /// <summary>Reads the value of a step's only member. Returns null, and reads nothing, if the step is not one on a job.</summary>
    /// <param name="json">The reader.</param>
    /// <param name="name">The name of the member.</param>
    /// <param name="number">The index of the step in its branch.</param>
    /// <exception cref="MalformedJsonException">The step is invalid.</exception>
    public static Operation? TryRead(ref StrictJson json, string name, int number) => name switch
    {
        "enqueue" => Read(ref json, new JobStep(QueueAction.Enqueue), EnqueueNames, number),
        "cancelJob" => Read(ref json, new JobStep(QueueAction.Cancel), CancelNames, number),
        "completeJob" => Read(ref json, new JobStep(QueueAction.Complete), CompleteNames, number),
        _ => null,
    };

    /// <summary>Returns the key that stands for a job with an id in guards.</summary>
    /// <exception cref="MalformedJsonException">A member is missing or invalid.</exception>
    public static StoreKey KeyOf(in StrictJson json, string queue, string? id) => id is not null && LayerName.IsId(id)
        ? QueueOf(json, queue).Reservation(id)
        : throw json.Error(id is null ? "The member 'id' is missing." : LayerName.InvalidId);

    public static void Write(Utf8JsonWriter json, Operation operation)
    {
        var ((queue, step), keyspace) = (JobStep.Of(operation), operation.Keyspace);
        var body = step.Action switch
        {
            QueueAction.Enqueue => new StepBody(Enqueue: new(queue.Name, step.Value, step.Delay, step.At, step.Id, keyspace, step.Now, step.Trace)),
            QueueAction.Cancel => new StepBody(CancelJob: new(queue.Name, step.Id, step.Key, keyspace)),
            _ => new StepBody(CompleteJob: new(queue.Name, step.Key!.Value, keyspace)),
        };
        json.WriteRawValue(QueueJson.Write(body), skipInputValidation: true);
    }

    public static void WriteName(Utf8JsonWriter json, Guard guard)
    {
        json.WriteString("queue"u8, JobStep.QueueOf(guard.Key).Name);
        json.WriteString("id"u8, JobStep.IdOf(guard));
        TransactionWriter.WriteIfAny(json, "keyspace"u8, guard.Keyspace);
    }

    private static Operation Read(ref StrictJson json, JobStep step, string[] names, int number)
    {
        (string? Queue, string? Keyspace) place = default;
        for (var seen = json.StartObject(); json.TryReadName(seen, names, out var name, keptNull: "value");)
        {
            (step, place) = name switch
            {
                "value" => (step with { Value = json.ReadValue() }, place),
                "queue" => (step, place with { Queue = json.ReadText() }),
                "keyspace" => (step, place with { Keyspace = TransactionReader.ReadKeyspace(json) }),
                "id" => (step with { Id = json.ReadText() }, place),
                "trace" => (step with { Trace = json.ReadText() }, place),
                "key" => (step with { Key = json.ReadText(ValueText.ParseKey) }, place),
                "delay" => (step with { Delay = json.ReadText(ValueText.ParseDuration) }, place),
                "at" => (step with { At = json.ReadText(ValueText.ParseTime) }, place),
                _ => (step with { Now = json.ReadText(ValueText.ParseTime) }, place),
            };
        }

        var queue = QueueOf(json, place.Queue ?? throw json.Error("The member 'queue' is missing."));
        try
        {
            step.Check(queue);
        }
        catch (StoreException mistake)
        {
            throw json.Error(mistake.Message, mistake.Code);
        }

        return step.ToOperation(queue, number).In(place.Keyspace);
    }

    private static QueueKeys QueueOf(in StrictJson json, string name)
    {
        try
        {
            return new QueueKeys(name);
        }
        catch (StoreException mistake)
        {
            throw json.Error(mistake.Message, mistake.Code);
        }
    }
}
