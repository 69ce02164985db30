namespace OrleansStore.Verification.Histories;

/// <summary>One operation as its client observed it: the invocation time, the response time and the result. Immutable.</summary>
/// <param name="Client">The client that issued the operation. Operations of one client share a lane of the timeline.</param>
/// <param name="Begin">The time at which the client sent the request, measured from any origin that all clients of the history share.</param>
/// <param name="End">The time at which the client received the response, at or after <paramref name="Begin"/>; null if none arrived. One operation precedes
/// another only if it ends strictly before the other begins, so equal times count as overlapping.</param>
public abstract record ClientOperation(int Client, TimeSpan Begin, TimeSpan? End)
{
    /// <summary>The known outcome of the operation.</summary>
    public abstract OperationFate Fate { get; }
}
