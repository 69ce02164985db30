using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>The response to a put. It is read token by token, without allocating.</summary>
/// <param name="Revision">The revision of the write.</param>
/// <param name="DurableCopies">The number of full replicas that had stored the write durably; 0 if the response omits it.</param>
internal readonly record struct WriteAnswer(Revision Revision, int DurableCopies)
{
    /// <exception cref="FormatException">The response has the wrong format.</exception>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static WriteAnswer Read(ReadOnlySpan<byte> body)
    {
        ulong? revision = null;
        var durableCopies = 0;
        var reader = new Utf8JsonReader(body);
        JsonFields.Open(ref reader);
        while (JsonFields.Next(ref reader))
        {
            if (reader.ValueTextEquals("revision"u8))
            {
                revision = JsonFields.Number(ref reader);
            }
            else if (reader.ValueTextEquals("durability"u8))
            {
                durableCopies = (int)JsonFields.Number(ref reader, int.MaxValue);
            }
            else
            {
                JsonFields.Skip(ref reader);
            }
        }

        return new(new Revision(revision ?? throw new FormatException("The response has no revision.")), durableCopies);
    }
}
