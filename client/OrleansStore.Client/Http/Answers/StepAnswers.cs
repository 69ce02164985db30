using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Parses the step results in the response to a transaction.</summary>
internal static class StepAnswers
{
    /// <summary>Reads an array of results.</summary>
    /// <returns>The outcome and the result of each step. The results are empty if no step read or computed anything.</returns>
    /// <exception cref="FormatException">The response has the wrong format.</exception>
    public static (ImmutableArray<OperationOutcome> Outcomes, ImmutableArray<StepOutcome> Results) Read(ref Utf8JsonReader reader)
    {
        var outcomes = ImmutableArray.CreateBuilder<OperationOutcome>();
        var results = ImmutableArray.CreateBuilder<StepOutcome>();
        JsonFields.OpenArray(ref reader);
        for (JsonFields.Advance(ref reader); reader.TokenType != JsonTokenType.EndArray; JsonFields.Advance(ref reader))
        {
            var (outcome, result) = reader.TokenType == JsonTokenType.StartObject ? ReadStep(ref reader) : throw JsonFields.Unexpected(ref reader);
            outcomes.Add(outcome);
            results.Add(result);
        }

        var all = outcomes.DrainToImmutable();
        return (all, all.Any(StepResult.IsGivenWith) ? results.DrainToImmutable() : []);
    }

    private static (OperationOutcome Outcome, StepOutcome Result) ReadStep(ref Utf8JsonReader reader)
    {
        OperationOutcome? outcome = null;
        var result = default(StepOutcome);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("outcome"u8))
            {
                JsonFields.Advance(ref reader);
                outcome = WriteAnswer.ReadOperation(ref reader);
            }
            else if (reader.ValueTextEquals("items"u8))
            {
                (outcome, result) = (OperationOutcome.Read, result with { Items = [.. ScanAnswer.ReadItems(ref reader, includesValues: true)] });
            }
            else if (reader.ValueTextEquals("count"u8))
            {
                (outcome, result) = (OperationOutcome.Read, result with { Number = JsonFields.Integer(ref reader) });
            }
            else if (reader.ValueTextEquals("value"u8))
            {
                (outcome, result) = (OperationOutcome.Incremented, result with { Number = JsonFields.Integer(ref reader) });
            }
            else if (reader.ValueTextEquals("more"u8))
            {
                result = result with { HasMore = JsonFields.Boolean(ref reader) };
            }
            else if (reader.ValueTextEquals("compacted"u8))
            {
                (outcome, result) = (OperationOutcome.Read, result with { IsCompacted = JsonFields.Boolean(ref reader) });
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        return (outcome ?? throw new FormatException("A result says nothing of its step."), result);
    }
}
