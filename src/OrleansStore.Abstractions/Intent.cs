namespace OrleansStore;

/// <summary>The request for which a router has planned a transaction from its own reads and clock, so that the attempts of the request differ.</summary>
/// <remarks>
/// A bucket compares <see cref="Content"/> in place of the steps, and remembers <see cref="Note"/> with the result. It does not remember a failed guard,
/// because the router then plans again under the same id. All plans of a request must share one key, whose bucket decides between them.
/// </remarks>
/// <param name="Content">The hash of the request.</param>
/// <param name="Note">The data from which the router answers a repetition if this plan is applied; at most <see cref="MaxNoteBytes"/>.</param>
internal sealed record Intent(UInt128 Content, byte[] Note)
{
    public const int MaxNoteBytes = 1800;
}
