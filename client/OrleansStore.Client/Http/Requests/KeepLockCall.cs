using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A keep-alive of a lock's holder or waiter.</summary>
internal sealed class KeepLockCall(LockToken place) : ReadCall<LockStanding>
{
    private readonly string _target = LockTarget.Of(place, "/keep-alive");

    public override string Operation => "lock-keep-alive";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint) => new(HttpMethod.Post, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.Accepted;

    protected override ValueTask<LockStanding> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        new(response.StatusCode == HttpStatusCode.OK ? LockStanding.Held : LockStanding.Waiting);

    protected override bool TryAnswer(Problem problem, out LockStanding answer)
    {
        answer = LockStanding.Lost;
        return problem.Code == ErrorCode.LockLost;
    }
}
