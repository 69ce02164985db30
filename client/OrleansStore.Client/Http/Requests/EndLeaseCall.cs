using System.Net;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Revokes a lease.</summary>
internal sealed class EndLeaseCall(LeaseId lease, WriteTicket ticket) : WriteCall(ticket, guards: 0)
{
    private readonly string _target = LeaseTarget.Of(lease);

    public override string Operation => "end-lease";

    protected override HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint) => new(HttpMethod.Delete, endpoint.Address(_target));

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.NoContent;

    protected override ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        new(new WriteOutcome.Applied(Id, Revision.None, 0, [OperationOutcome.Deleted]));
}
