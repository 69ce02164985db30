using System.Globalization;
using System.Net.Http.Headers;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>The silo that has answered a probe, and the silos that it has measured to be near it.</summary>
internal sealed record ProbedSilo(int Number, int[] Near)
{
    /// <summary>Returns null if the headers name no silo. Invalid numbers are ignored, because these are only hints.</summary>
    public static ProbedSilo? Read(HttpResponseHeaders headers) =>
        ReadNumbers(headers, HintHeaders.Datacenter) is [var number] ? new(number, ReadNumbers(headers, HintHeaders.Near)) : null;

    private static int[] ReadNumbers(HttpResponseHeaders headers, string name) =>
        headers.NonValidated.TryGetValues(name, out var values) ? [.. values.ToString().Split(' ').Select(ParseOrZero).Where(static each => each > 0)] : [];

    private static int ParseOrZero(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
