namespace OrleansStore;

/// <summary>A consumer of queued work, such as the log or a link, that sleeps until it is woken.</summary>
internal interface IWakeable
{
    /// <summary>Makes the consumer look at its queue. It does not block or throw.</summary>
    void Wake();
}
