namespace OrleansStore.Service.Routing.Jobs;

/// <summary>The outcome that a request on a queue has if its write is applied.</summary>
/// <typeparam name="T">A type that <c>ContractJson</c> lists.</typeparam>
/// <param name="Answer">The answer; null if the request fails with its <paramref name="Status"/>.</param>
/// <param name="Write">The conditional change; null if there is nothing to change.</param>
/// <param name="Status">The status for an outcome query. Any other than applied says why the request has changed nothing.</param>
internal sealed record Decision<T>(T? Answer, Transaction? Write, WriteStatus Status = WriteStatus.Applied)
    where T : class;
