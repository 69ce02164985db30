namespace OrleansStore.Contract;

/// <summary>The headers with which a client learns of cheaper routes for its requests.</summary>
internal static class HintHeaders
{
    /// <summary>The request header that asks for the other headers. Its value is 1.</summary>
    public const string Request = "OrleansStore-Hints";

    /// <summary>The protocol to which the server upgrades connections. It is absent if the server does not.</summary>
    public const string Multiplex = "OrleansStore-Multiplex";

    /// <summary>In the response to a liveness probe: the number of the silo. Clients only compare it with the leader's.</summary>
    public const string Datacenter = "OrleansStore-Datacenter";

    /// <summary>In the response to a liveness probe: the numbers of the silos within 10 ms of this one, separated by spaces.</summary>
    public const string Near = "OrleansStore-Near";

    /// <summary>
    /// If another silo leads the bucket of the request: its number, the number of the bucket, and the number of buckets, separated by spaces.
    /// </summary>
    public const string Leader = "OrleansStore-Leader";
}
