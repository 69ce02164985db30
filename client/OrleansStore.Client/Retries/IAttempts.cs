namespace OrleansStore.Client.Retries;

/// <summary>Sends the attempts of one call over a transport. <see cref="RetryLoop"/> decides when to send them.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal interface IAttempts<TResult>
{
    /// <summary>The number of endpoints that the attempts can go to.</summary>
    int EndpointCount { get; }

    /// <summary>Whether every attempt must be sent from the caller's scheduler, as a grain requires.</summary>
    bool KeepsContext { get; }

    /// <summary>Whether another attempt may follow one with an unknown outcome.</summary>
    bool IsRepeatable => true;

    /// <summary>Whether abandoning an attempt can leave the outcome unknown for good. Such an attempt gets at least half of the call's time.</summary>
    bool PrefersLongAttempts => false;

    /// <summary>Whether the client waits for the response to an attempt until the call ends. The server still gets only the time of one attempt.</summary>
    bool AwaitsSlowAnswer => false;

    /// <summary>Whether the call is a batch, which slows down if the store is overloaded, as transfers of files do.</summary>
    bool IsBulk => false;

    /// <summary>The time that the attempts have spent on moving the bytes of a file. It does not count towards the timeout of the call.</summary>
    TimeSpan TransferTime => TimeSpan.Zero;

    /// <summary>Sends one attempt. A failure of the transport is returned, not thrown.</summary>
    /// <param name="timeout">How long the client waits.</param>
    /// <param name="serverTimeout">How long the server may work. It is shorter, so that the server can respond before the client stops waiting.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    ValueTask<Attempt<TResult>> SendAsync(TimeSpan timeout, TimeSpan serverTimeout, CancellationToken cancellationToken);

    /// <summary>Records that the last attempt failed, and returns how long to wait before the next.</summary>
    /// <param name="backoff">The shortest delay.</param>
    /// <param name="retryAfter">The delay that the endpoint of the attempt requested for itself.</param>
    TimeSpan Fail(TimeSpan backoff, TimeSpan retryAfter);

    /// <summary>Returns how much longer to wait until an endpoint accepts a retry; zero if one does now.</summary>
    TimeSpan GetRemainingDelay();

    /// <summary>Produces the result of the call after the last attempt has failed.</summary>
    /// <param name="mayBeUnderWay">Whether an attempt has an unknown outcome, so that it may have taken effect or may still do so.</param>
    /// <param name="fault">The failure of the last attempt.</param>
    /// <exception cref="StoreException">The call failed and had no effect.</exception>
    TResult GiveUp(bool mayBeUnderWay, StoreException fault);
}
