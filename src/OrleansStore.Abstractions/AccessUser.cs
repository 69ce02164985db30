using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>A person or program that calls the store. It has the rights of all its roles.</summary>
/// <param name="Name">The name, as described at <see cref="AccessLimits.MaxNameLength"/>.</param>
public sealed record AccessUser(string Name)
{
    /// <summary>The name of the built-in user for callers without a credential. It has no roles at first, and cannot be deleted.</summary>
    public const string AnonymousName = "anonymous";

    /// <summary>The name of a caller that has the root token. No user can have this name.</summary>
    public const string RootName = "root";

    /// <summary>The random id that the store assigned, or 0 for the anonymous user. A user that is deleted and created again has a new id.</summary>
    public ulong Id { get; init; }

    /// <summary>The names of the roles.</summary>
    public ImmutableArray<string> Roles { get; init; } = [];
}
