using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>The identity of a caller and its rights, as one datacenter sees them.</summary>
/// <param name="User">The name of the user, <see cref="AccessUser.AnonymousName"/> or <see cref="AccessUser.RootName"/>.</param>
/// <param name="Mode">The mode that the datacenter obeys.</param>
public sealed record CallerInfo(string User, AccessMode Mode)
{
    /// <summary>The credential that the caller presented; null for the anonymous user and the root token.</summary>
    public AccessCredential? Credential { get; init; }

    /// <summary>The names of the user's roles.</summary>
    public ImmutableArray<string> Roles { get; init; } = [];

    /// <summary>The rights for the store as a whole, including those that other rights imply.</summary>
    public StoreRights Rights { get; init; }

    /// <summary>The rules of all roles.</summary>
    public ImmutableArray<AccessRule> Rules { get; init; } = [];
}
