using System.Globalization;
using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Reads or changes the topology. These requests are idempotent.</summary>
internal sealed class TopologyCall(HttpMethod method, string target)
    : AdministrativeCall<StoreTopology>(new("topology", method, target) { Statuses = [HttpStatusCode.OK, HttpStatusCode.Accepted] }, Read)
{
    // After a datacenter has refused to remove itself, the other endpoints are preferred for this long.
    private static readonly TimeSpan SelfRemovalPause = TimeSpan.FromSeconds(5);

    private readonly HashSet<Uri> _leaving = [];
    private readonly bool _isChange = method == HttpMethod.Post;
    private Uri? _lastEndpoint;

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
        _lastEndpoint = endpoint.Location;
        return base.CreateMessage(endpoint);
    }

    public override StoreTopology GiveUp(bool mayBeUnderWay, StoreException fault) => throw (
        fault.Code == ErrorCode.NotFound
            ? new StoreException(ErrorCode.BadRequest, "The store runs an older release, which cannot do this. Upgrade it first.", innerException: fault)
        : mayBeUnderWay && _isChange && fault.Code == ErrorCode.Unavailable
            ? new StoreException(
                ErrorCode.OutcomeUnknown, "No datacenter answered in time. The change may still take effect. It is safe to retry.", isTransient: true, fault)
        : fault);

    protected override Attempt<StoreTopology>? JudgeSpecially(Problem problem)
    {
        // Released stores mark this refusal only by its text.
        if (problem.Code != ErrorCode.Unsafe || !problem.Detail.Contains("cannot remove itself", StringComparison.Ordinal))
        {
            return null;
        }

        _leaving.Add(_lastEndpoint!);
        var unanswered = new StoreException(ErrorCode.Unavailable, $"{problem.Detail} No other endpoint has answered.", isTransient: true);
        return LacksOtherEndpoint
            ? Attempt<StoreTopology>.Refused(new StoreException(ErrorCode.Unsafe, $"{problem.Detail} All known endpoints lead to it."))
            : Attempt<StoreTopology>.NotServed(Blame.None, unanswered, SelfRemovalPause);
    }

    private static StoreTopology Read(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<TopologyAnswer>(body);
        var members = answer.Datacenters.Select(static each =>
            new TopologyMember(each.Id, each.Name, each.Weight, each.State, each.Buckets, each.Epoch) { Region = each.Region, Address = each.Address });
        return new(answer.Epoch, answer.Done, answer.SettledBuckets, answer.Buckets, [.. members])
        {
            Copies = answer.Copies,
            Join = answer.Join,
            RemainingSeconds = answer.RemainingSeconds,
        };
    }
}
