using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A keep-alive of a lock's holder or waiter.</summary>
internal sealed class KeepLockCall(LockToken place, int maxAnswerBytes) : ReadCall<LockStandingAnswer>(maxAnswerBytes)
{
    private readonly string _target = LockTarget.Of(place, "/keep-alive");

    public override string Operation => "lock-keep-alive";

    public override HttpRequestMessage CreateCopy(Endpoint endpoint) => new(HttpMethod.Post, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.Accepted;

    protected override ValueTask<LockStandingAnswer?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        new(new LockStandingAnswer(response.StatusCode == HttpStatusCode.OK ? LockStanding.Held : LockStanding.Waiting));

    protected override bool TryAnswer(Problem problem, out LockStandingAnswer? answer)
    {
        answer = problem.Code == ErrorCode.LockLost ? new LockStandingAnswer(LockStanding.Lost) : null;
        return answer is not null;
    }
}

/// <summary>Wraps the result in a reference type.</summary>
internal sealed record LockStandingAnswer(LockStanding Standing);
