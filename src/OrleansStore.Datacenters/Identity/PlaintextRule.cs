namespace OrleansStore.Datacenters.Identity;

/// <summary>Whether a silo encrypts its data, and which stores it may enter if it does not.</summary>
internal enum PlaintextRule
{
    /// <summary>It has no master key, and enters only a store whose silos have none.</summary>
    OnlyAmongPlaintext,

    /// <summary>It has no master key, and the operator lets it enter any store.</summary>
    Allowed,

    /// <summary>It has a master key.</summary>
    Encrypted,
}
