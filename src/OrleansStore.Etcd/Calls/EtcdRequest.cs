using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http;

namespace OrleansStore.Etcd.Calls;

/// <summary>The state of one call in the etcd front.</summary>
internal sealed class EtcdRequest(HttpContext http, FacadeContext facade) : Exchange(http, target: default, endpoint: null, facade)
{
    /// <summary>The name of the method.</summary>
    public required string Name { get; init; }

    public required CallKind Kind { get; init; }

    /// <summary>Reads the requests, and sends the responses.</summary>
    public required Func<EtcdCall, Task> Handler { get; init; }

    /// <summary>Is set when the caller has left. For a call that may wait long, it is also set when the server stops.</summary>
    public required CancellationToken Ended { get; init; }

    public required DateTime Deadline { get; init; }

    /// <summary>Whether the gRPC server may have completed the response by itself.</summary>
    public bool IsPastDeadline => Facade.Time.GetUtcNow().UtcDateTime >= Deadline;

    /// <summary>The error that ends the call; null if there is none.</summary>
    public RpcException? Error { get; set; }

    public StatusCode Code => Error?.StatusCode ?? StatusCode.OK;

    public override bool IsCoordination => Name is not ("Range" or "Put" or "DeleteRange" or "Txn");

    /// <summary>Whether the client prefers an error to waiting for a leader.</summary>
    public bool RequiresLeader => Headers["hasleader"] == "true" || Headers["Grpc-Metadata-hasleader"] == "true";
}
