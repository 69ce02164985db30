namespace OrleansStore.Client.Retries;

/// <summary>The classification of an attempt.</summary>
internal enum AttemptVerdict
{
    /// <summary>The store returned a definite result.</summary>
    Answered = 1,

    /// <summary>The store refused the request, and would refuse a retry as well.</summary>
    Refused = 2,

    /// <summary>This attempt provably had no effect. A retry may succeed.</summary>
    NotServed = 3,

    /// <summary>The outcome of this attempt is unknown. A retry is safe, because it is the same request.</summary>
    Lost = 4,
}
