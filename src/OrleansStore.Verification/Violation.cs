namespace OrleansStore.Verification;

/// <summary>An observation that breaks a verified property.</summary>
/// <param name="Property">The broken property.</param>
/// <param name="Description">The observation, with the values that prove the violation.</param>
public sealed record Violation(VerifiedProperty Property, string Description)
{
    /// <summary>The property and the description.</summary>
    public override string ToString() => $"{Property}: {Description}";
}
