namespace OrleansStore.Storage.Databases;

/// <summary>One silo's ownership of its datacenter's links, as returned by <see cref="DatabaseHome.TryHoldLinksAsync"/>. Safe for concurrent use.</summary>
public sealed class LinkHolding
{
    private readonly SiloClaim _claim;

    internal LinkHolding(SiloClaim claim, ClaimTerm term, long number)
    {
        _claim = claim;
        Term = term;
        Number = number;
    }

    /// <summary>A number that increases with each new holder.</summary>
    public long Number { get; }

    /// <summary>
    /// Whether this silo knows that it has lost its claim, and with it the links. A silo that cannot reach the database does not know and continues. That is
    /// harmless, because every replica checks its own claim, and the formation record cannot be replaced without a claim.
    /// </summary>
    public bool IsOver => !ReferenceEquals(_claim.Term, Term);

    internal ClaimTerm Term { get; }
}
