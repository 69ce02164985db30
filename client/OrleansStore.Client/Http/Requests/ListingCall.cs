using System.Net;
using System.Text;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls that read pages of locks and leases.</summary>
internal static class ListingCall
{
    public static ListingCall<ListedLock> ForLocks(ReadOnlyMemory<byte> prefix, string? cursor) =>
        new("list-locks", $"/v1/locks?prefix={KeyTarget.Encode(prefix)}&cursor={cursor}", ReadLock);

    public static ListingCall<ListedLease> ForLeases(string? cursor) =>
        new("list-leases", $"/v1/leases?limit={ScanRequest.MaxLimit}&cursor={cursor}", ReadLease);

    private static ListedLock ReadLock(JsonElement item) =>
        new(KeyText.Decode(Encoding.UTF8.GetBytes(TextOf(item, "name"))), FindLockCall.Read(Encoding.UTF8.GetBytes(item.GetRawText())));

    private static ListedLease ReadLease(JsonElement item) => LeaseId.TryParse(TextOf(item, "lease"), out var lease)
        ? new ListedLease(lease, JsonFields.ToLength(TextOf(item, "ttl")))
        : throw new FormatException("The answer has an invalid lease id.");

    private static string TextOf(JsonElement item, string name) =>
        (item.TryGetProperty(name, out var value) ? value.GetString() : null) ?? throw new FormatException($"An item of the answer has no {name}.");
}

/// <summary>Reads one page of a listing.</summary>
internal sealed class ListingCall<TItem>(string operation, string target, Func<JsonElement, TItem> readItem)
    : ReadCall<(IReadOnlyList<TItem> Items, string? Next)>
{
    public override string Operation => operation;

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => new(HttpMethod.Get, endpoint.Address(target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<(IReadOnlyList<TItem> Items, string? Next)> ReadAnswerAsync(
        HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        using var page = JsonDocument.Parse(body.Span.ToArray());
        return page.RootElement.TryGetProperty("items", out var items) && page.RootElement.TryGetProperty("next", out var next)
            ? (items.EnumerateArray().Select(readItem).ToList(), next.GetString())
            : throw new FormatException("The answer is not a page of a listing.");
    }
}
