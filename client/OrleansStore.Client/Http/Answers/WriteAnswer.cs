using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>The fields that describe a write in responses to puts, transactions and outcome queries.</summary>
internal struct WriteAnswer
{
    private ulong? _revision;
    private ImmutableArray<StepOutcome> _results;

    /// <summary>The revision.</summary>
    /// <exception cref="FormatException">The answer names none.</exception>
    public readonly Revision Revision => new(_revision ?? throw new FormatException("The answer names no revision."));

    /// <summary>The number of full replicas that had stored the write durably; 0 if the response omits it.</summary>
    public int DurableCopies { get; private set; }

    /// <summary>One outcome per operation; the default value if the response has none.</summary>
    public ImmutableArray<OperationOutcome> Operations { get; private set; }

    /// <summary>Whether the compares did not hold, so that the other branch was performed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>The results of reads and increments, one per operation; empty if there were no such steps.</summary>
    public readonly ImmutableArray<StepOutcome> Results => _results.IsDefault ? [] : _results;

    /// <summary>The result of an outcome query; null in other responses.</summary>
    public string? Outcome { get; private set; }

    /// <summary>Why a write was rejected; null if the answer does not say.</summary>
    public string? Code { get; private set; }

    /// <summary>Reads the body of an answer.</summary>
    /// <exception cref="FormatException">The response has the wrong format.</exception>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static WriteAnswer Read(ReadOnlySpan<byte> body)
    {
        var answer = default(WriteAnswer);
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            answer.ReadMember(ref reader);
        }

        return answer;
    }

    private void ReadMember(ref Utf8JsonReader reader)
    {
        if (reader.ValueTextEquals("revision"u8))
        {
            _revision = JsonFields.Number(ref reader);
        }
        else if (reader.ValueTextEquals("durability"u8))
        {
            DurableCopies = (int)JsonFields.Number(ref reader, int.MaxValue);
        }
        else if (reader.ValueTextEquals("operations"u8))
        {
            Operations = ReadOperations(ref reader);
        }
        else if (reader.ValueTextEquals("succeeded"u8))
        {
            HasFailed = !JsonFields.Boolean(ref reader);
        }
        else if (reader.ValueTextEquals("results"u8))
        {
            (Operations, _results) = StepAnswers.Read(ref reader);
        }
        else if (reader.ValueTextEquals("outcome"u8))
        {
            Outcome = JsonFields.Text(ref reader);
        }
        else if (reader.ValueTextEquals("code"u8))
        {
            Code = JsonFields.Text(ref reader);
        }
        else
        {
            JsonFields.Skip(ref reader);
        }
    }

    private static ImmutableArray<OperationOutcome> ReadOperations(ref Utf8JsonReader reader)
    {
        var operations = ImmutableArray.CreateBuilder<OperationOutcome>();
        JsonFields.OpenArray(ref reader);
        for (JsonFields.Advance(ref reader); reader.TokenType != JsonTokenType.EndArray; JsonFields.Advance(ref reader))
        {
            operations.Add(ReadOperation(ref reader));
        }

        return operations.DrainToImmutable();
    }

    /// <summary>Reads the outcome that the current token names.</summary>
    internal static OperationOutcome ReadOperation(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.String)
        {
            throw JsonFields.Unexpected(ref reader);
        }

        return reader.ValueTextEquals("created"u8) ? OperationOutcome.Created
            : reader.ValueTextEquals("replaced"u8) ? OperationOutcome.Replaced
            : reader.ValueTextEquals("deleted"u8) ? OperationOutcome.Deleted
            : reader.ValueTextEquals("missing"u8) ? OperationOutcome.Missing
            : reader.ValueTextEquals("waiting"u8) ? OperationOutcome.Waiting
            : reader.ValueTextEquals("read"u8) ? OperationOutcome.Read
            : reader.ValueTextEquals("incremented"u8) ? OperationOutcome.Incremented
            : throw JsonFields.Unexpected(ref reader);
    }
}
