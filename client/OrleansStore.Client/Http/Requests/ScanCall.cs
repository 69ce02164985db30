using System.Globalization;
using System.Net;
using System.Text;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads one page of a scan.</summary>
/// <param name="options">The range.</param>
/// <param name="cursor">The cursor from the previous page; null for the first page.</param>
internal sealed class ScanCall(ScanOptions options, string? cursor) : ReadCall<ScannedPage>
{
    private readonly string _target = Target(options, cursor);

    public override string Operation => "scan";

    /// <summary>Creates the call that counts the records of a scan.</summary>
    public static JsonCall<RecordCount> Count(ScanOptions options) => new(
        new("count", HttpMethod.Get, $"/v1/count?{QueryOf(options, includeValues: false).TrimStart('&')}"),
        static (_, body) =>
        {
            var (count, revision) = ContractJson.Read<CountAnswer>(body);
            return new RecordCount(count, revision);
        });

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => new(HttpMethod.Get, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<ScannedPage?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return ScannedPage.Read(body.Span, options.IncludeValues);
    }

    private static string Target(ScanOptions options, string? cursor) =>
        string.Create(CultureInfo.InvariantCulture, $"/v1/kv?limit={options.LimitedPageSize}{QueryOf(options, options.IncludeValues)}")
        + (options.Descending ? "&order=descending" : "")
        + (cursor is null ? "" : $"&cursor={Uri.EscapeDataString(cursor)}");

    /// <summary>Returns the parameters of the range and the state, each with an ampersand before it.</summary>
    private static string QueryOf(ScanOptions options, bool includeValues)
    {
        var query = new StringBuilder();
        Append(query, "prefix", options.Prefix);
        Append(query, "start", options.Start);
        Append(query, "end", options.End);
        query.Append(includeValues ? "&values=true" : "");
        query.Append(
            options.Consistency == ReadConsistency.Linearizable ? "" : "&" + KeyTarget.QueryOf(options.Consistency, options.Seen, options.MaxStaleness));
        return query.Append(KeyTarget.QueryOf(options.Moment)).ToString();
    }

    private static void Append(StringBuilder target, string name, ReadOnlyMemory<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            target.Append('&').Append(name).Append('=').Append(PercentEncoding.Encode(bytes.Span));
        }
    }
}
