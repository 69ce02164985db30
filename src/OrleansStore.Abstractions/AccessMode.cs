namespace OrleansStore;

/// <summary>How a store treats requests that no rule allows. A higher value is stricter.</summary>
/// <remarks>The administration of access control is protected in every mode.</remarks>
public enum AccessMode
{
    /// <summary>The store serves them.</summary>
    Off = 1,

    /// <summary>The store serves them, and reports that it would refuse them.</summary>
    Audit = 2,

    /// <summary>The store refuses them.</summary>
    On = 3,
}
