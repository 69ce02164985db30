namespace OrleansStore.Etcd.Calls;

/// <summary>Both directions of a streaming call, over gRPC or JSON.</summary>
/// <param name="Requests">The messages of the client. They end when it closes its direction, after which it may still read.</param>
/// <param name="SendAsync">Sends one response. It completes when the next one may be sent.</param>
internal sealed record MessageStream<TRequest, TResponse>(IAsyncEnumerable<TRequest> Requests, Func<TResponse, Task> SendAsync);
