using System.Net;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Identity;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Revokes a lease.</summary>
internal sealed class EndLeaseCall(LeaseId lease, WriteTicket ticket, int maxAnswerBytes) : WriteCall(ticket, guards: 0, maxAnswerBytes)
{
    private readonly string _target = LeaseTarget.Of(lease);

    public override string Operation => "end-lease";

    protected override HttpRequestMessage CreateUnnamedCopy(Endpoint endpoint) => new(HttpMethod.Delete, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.NoContent;

    protected override ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        new(new WriteOutcome.Applied(Id, Revision.None, 0, [OperationOutcome.Deleted]));
}
