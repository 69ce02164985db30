using System.Net;
using System.Text.Json;

namespace OrleansStore.TestKit.Processes;

/// <summary>What a datacenter answered.</summary>
internal sealed record Answer(HttpStatusCode Status, string Body, IReadOnlyDictionary<string, string> Headers)
{
    public string this[string property] => JsonElement.Parse(Body).GetProperty(property).ToString();

    public override string ToString() => $"{(int)Status} {Body}";
}
