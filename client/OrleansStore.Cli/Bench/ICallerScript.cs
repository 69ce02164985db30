namespace OrleansStore.Cli.Bench;

/// <summary>The sequence of requests of one caller. A script chooses requests and counts results, but does no IO. The driver sends the requests.</summary>
internal interface ICallerScript
{
    /// <summary>Returns the next request. Called only after the previous request has ended.</summary>
    /// <param name="now">The time, as a timestamp of the clock that both sides use.</param>
    /// <param name="request">The request to send.</param>
    /// <returns>False if the caller has finished.</returns>
    bool TryBegin(long now, out BenchRequest request);

    /// <summary>Records the result of the request.</summary>
    void End(in BenchReply reply, long now);
}
