using OrleansStore.Service.Pipeline;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Performs the transactions that a <see cref="StepRequest"/> has planned. They may have steps on files, which the router does not know.</summary>
internal interface IStepTarget
{
    /// <summary>Returns the request for a transaction, whose roles it does not translate.</summary>
    StoreRequest<StoreReply<WriteResult>> CreateCommit(Transaction transaction, RequestIdentity identity);

    /// <summary>Returns the key of the record whose outcome a step reports.</summary>
    ValueTask<StoreKey> FindKeyAsync(Operation step, StepScope scope);
}
