using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads or changes the topology. These requests are idempotent.</summary>
internal sealed class TopologyCall(HttpMethod method, string target) : ReadCall<StoreTopology>
{
    // After a datacenter has refused to remove itself, the other endpoints are preferred for this long.
    private static readonly TimeSpan SelfRemovalPause = TimeSpan.FromSeconds(5);

    private readonly HashSet<Uri> _leaving = [];
    private Uri? _asked;

    public override string Operation => "topology";

    /// <summary>How many endpoints the call can use. It fails once all of them have turned out to be the datacenter that is to be removed.</summary>
    public int EndpointCount { get; set; } = 1;

    /// <summary>Whether every endpoint has refused to remove itself.</summary>
    public bool LacksOtherEndpoint => _leaving.Count >= EndpointCount;

    public static TopologyCall Change(string name, string action, TopologyChangeOptions? options)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        (string Name, string? Value)[] parameters =
        [
            ("dry-run", options?.IsDryRun == true ? "true" : null), ("address", options?.Address),
            ("weight", options?.Weight?.ToString(CultureInfo.InvariantCulture)),
            ("instead-of", options?.InsteadOf), ("region", options?.Region),
        ];
        var query = string.Join(
            '&', parameters.Where(static each => each.Value is not null).Select(static each => $"{each.Name}={Uri.EscapeDataString(each.Value!)}"));
        return new(HttpMethod.Post, $"/v1/datacenters/{Uri.EscapeDataString(name)}/{action}?{query}".TrimEnd('?'));
    }

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        _asked = endpoint.Location;
        return new(method, endpoint.Address(target));
    }

    public override StoreTopology GiveUp(bool mayBeUnderWay, StoreException fault) => throw (
        fault.Code == ErrorCode.NotFound
            ? new StoreException(ErrorCode.BadRequest, "The store runs an older release, which cannot do this.", innerException: fault)
        : mayBeUnderWay && method == HttpMethod.Post && fault.Code == ErrorCode.Unavailable
            ? new StoreException(
                ErrorCode.OutcomeUnknown, "No datacenter has answered in time. The change may take effect all the same: ask again.", isTransient: true, fault)
        : fault);

    protected override Attempt<StoreTopology>? JudgeSpecially(Problem problem)
    {
        // Released stores mark this refusal only by its text.
        if (problem.Code != ErrorCode.Unsafe || !problem.Detail.Contains("cannot remove itself", StringComparison.Ordinal))
        {
            return null;
        }

        _leaving.Add(_asked!);
        var unanswered = new StoreException(ErrorCode.Unavailable, $"{problem.Detail} No other endpoint has answered.", isTransient: true);
        return LacksOtherEndpoint
            ? Attempt<StoreTopology>.Refused(new StoreException(ErrorCode.Unsafe, $"{problem.Detail} All known endpoints lead to it."))
            : Attempt<StoreTopology>.NotServed(Blame.None, unanswered, SelfRemovalPause);
    }

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.Accepted;

    protected override async ValueTask<StoreTopology?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        return JsonSerializer.Deserialize(body.Span, TopologyJson.Default.StoreTopology) ?? throw new FormatException("The answer is no topology.");
    }
}
