using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A request about the datacenters or silos of the store. No member removes itself, so after that refusal the call goes to another endpoint.</summary>
internal class MembershipCall<TResult>(JsonRequest request, AnswerReader<TResult> read) : AdministrativeCall<TResult>(request, read)
{
    // After a member has refused to remove itself, the other endpoints are preferred for this long.
    private static readonly TimeSpan SelfRemovalPause = TimeSpan.FromSeconds(5);

    private readonly HashSet<Uri> _leaving = [];
    private Uri? _lastEndpoint;

    /// <summary>How many endpoints the call can use. It fails once all of them have turned out to be the member that is to be removed.</summary>
    public int EndpointCount { get; set; } = 1;

    /// <summary>Whether every endpoint has refused to remove itself.</summary>
    public bool LacksOtherEndpoint => _leaving.Count >= EndpointCount;

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        _lastEndpoint = endpoint.Location;
        return base.CreateMessage(endpoint);
    }

    protected override Attempt<TResult>? JudgeSpecially(Problem problem)
    {
        // Released stores mark this refusal only by its text.
        if (problem.Code != ErrorCode.Unsafe || !problem.Detail.Contains("cannot remove itself", StringComparison.Ordinal))
        {
            return null;
        }

        _leaving.Add(_lastEndpoint!);
        var unanswered = new StoreException(ErrorCode.Unavailable, $"{problem.Detail} No other endpoint has answered.", isTransient: true);
        return LacksOtherEndpoint
            ? Attempt<TResult>.Refused(new StoreException(ErrorCode.Unsafe, $"{problem.Detail} All known endpoints lead to it."))
            : Attempt<TResult>.NotServed(Blame.None, unanswered, SelfRemovalPause);
    }
}
