namespace OrleansStore.Service.Pipeline;

/// <summary>A request that needs to know why it was cancelled while it waited. Puts and gets do not, and so do not pay for the field.</summary>
internal abstract class SupervisedRequest<TResult> : StoreRequest<TResult>
{
    /// <summary>Set by the pipeline if <see cref="StoreRequest{TResult}.MayWaitLong"/> is true.</summary>
    public Supervision? Supervision { get; set; }
}
