using System.Globalization;
using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads one record.</summary>
internal sealed class GetCall(StoreKey key, ReadOptions? options) : ReadCall<StoreItem?>
{
    private readonly string _target = KeyTarget.Of(key.Bytes, QueryOf(options ?? ReadOptions.Default));

    public override string Operation => "get";

    public override bool IsMultiplexed => true;

    // Any replica serves the other reads.
    public override StoreKey? LeaderKey => options is null or { Consistency: ReadConsistency.Linearizable } ? key : null;

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        var message = new HttpRequestMessage(HttpMethod.Get, endpoint.Address(_target));
        if (options is { PrefersNearby: true })
        {
            message.Headers.TryAddWithoutValidation("Prefer", "read=nearby");
        }

        return message;
    }

    public static Revision RevisionOf(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues(HeaderNames.EntityTag, out var values) && values.ToString() is ['"', .. var digits, '"'] &&
        ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new Revision(number)
            : throw new FormatException("The ETag of the response is missing or is not a revision.");

    public static DateTimeOffset? ExpiryOf(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues(HeaderNames.Expires, out var values) ? JsonFields.ToTime(values.ToString()) : null;

    public static LeaseId? LeaseOf(HttpResponseMessage response) =>
        !response.Headers.NonValidated.TryGetValues(HeaderNames.Lease, out var values) ? null
        : LeaseId.TryParse(values.ToString(), out var lease) ? lease
        : throw new FormatException("The response has an invalid lease id.");

    public static string ContentTypeOf(HttpResponseMessage response) =>
        response.Content.Headers.NonValidated.TryGetValues(HeaderNames.ContentType, out var values) ? values.ToString() : StoreItem.DefaultContentType;

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<StoreItem?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var revision = RevisionOf(response);
        var value = await AnswerBody.ReadOwnedAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return new StoreItem(key, revision, value, value.Length, ContentTypeOf(response))
        {
            ExpiresAt = ExpiryOf(response),
            Lease = LeaseOf(response),
            Flags = FlagsOf(response),
        };
    }

    protected override bool TryAnswer(Problem problem, out StoreItem? answer)
    {
        answer = null;
        return problem.Code == ErrorCode.NotFound;
    }

    private static string QueryOf(ReadOptions options) => (KeyTarget.QueryOf(options.Consistency, options.Seen, options.MaxStaleness), options.Revision) switch
    {
        (var query, null) => query,
        ("", { } shown) => $"revision={shown}",
        (var query, { } shown) => $"{query}&revision={shown}",
    };

    private static uint FlagsOf(HttpResponseMessage response) =>
        !response.Headers.NonValidated.TryGetValues(HeaderNames.Flags, out var values) ? 0
        : uint.TryParse(values.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var flags) ? flags
        : throw new FormatException($"The header {HeaderNames.Flags} of the response is not a 32-bit number.");
}
