using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>A named set of rights that users can have.</summary>
/// <param name="Name">The name, as described at <see cref="AccessLimits.MaxNameLength"/>.</param>
public sealed record AccessRole(string Name)
{
    /// <summary>The name of the built-in role that has all rights. It cannot be changed or deleted.</summary>
    public const string AdminName = "admin";

    /// <summary>The rights for the store as a whole.</summary>
    public StoreRights Rights { get; init; }

    /// <summary>The rights for keys and locks.</summary>
    public ImmutableArray<AccessRule> Rules { get; init; } = [];
}
