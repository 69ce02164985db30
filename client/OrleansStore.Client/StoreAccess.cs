using System.Collections.Immutable;
using OrleansStore.Client.Http;
using OrleansStore.Client.Http.Requests;

namespace OrleansStore.Client;

/// <summary>Administers the users, roles and credentials of a store. Get it from <see cref="HttpStore.Access"/>. Safe for concurrent use.</summary>
/// <remarks>
/// <para>All methods except <see cref="WhoAmIAsync"/> need the right <see cref="StoreRights.Admin"/>, in every mode. They use the client's default timeout.
/// </para>
/// <para>They throw <see cref="StoreException"/> if the store refuses them. With <see cref="ErrorCode.OutcomeUnknown"/>, a change may or may not have been
/// applied; read the user, role or credentials to find out. An invalid name causes <see cref="ArgumentException"/>.</para>
/// </remarks>
public sealed class StoreAccess
{
    private readonly CallEnvironment _environment;

    internal StoreAccess(CallEnvironment environment) => _environment = environment with { Keyspace = null };

    /// <summary>Returns the identity and rights of this client.</summary>
    public ValueTask<CallerInfo> WhoAmIAsync(CancellationToken cancellationToken = default) => RunAsync(AccessCalls.WhoAmI(), cancellationToken);

    /// <summary>Lists all users by name, including the anonymous one.</summary>
    public ValueTask<ImmutableArray<AccessUser>> ListUsersAsync(CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ListUsers(), cancellationToken);

    /// <summary>Returns a user. Fails with <see cref="ErrorCode.NotFound"/> if there is none.</summary>
    public ValueTask<AccessUser> GetUserAsync(string name, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.GetUser(name), cancellationToken);

    /// <summary>Creates a user with existing roles. Fails with <see cref="ErrorCode.PreconditionFailed"/> if the user exists.</summary>
    public ValueTask<AccessUser> CreateUserAsync(string name, IEnumerable<string> roles, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.PutUser(name, roles, mustBeNew: true), cancellationToken);

    /// <summary>Creates a user, or replaces its roles and keeps its credentials. The call is idempotent.</summary>
    public ValueTask<AccessUser> PutUserAsync(string name, IEnumerable<string> roles, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.PutUser(name, roles, mustBeNew: false), cancellationToken);

    /// <summary>Adds roles to a user.</summary>
    public ValueTask<AccessUser> GrantRolesAsync(string user, IEnumerable<string> roles, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ChangeUser(user, "grant", roles), cancellationToken);

    /// <summary>Removes roles from a user. Fails with <see cref="ErrorCode.NotFound"/> if the user lacks one of them.</summary>
    public ValueTask<AccessUser> RevokeRolesAsync(string user, IEnumerable<string> roles, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ChangeUser(user, "revoke", roles), cancellationToken);

    /// <summary>Deletes a user with all its credentials. Returns false if there is no such user.</summary>
    public ValueTask<bool> DeleteUserAsync(string name, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.DeleteUser(name), cancellationToken);

    /// <summary>Lists all roles by name, including the built-in one.</summary>
    public ValueTask<ImmutableArray<AccessRole>> ListRolesAsync(CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ListRoles(), cancellationToken);

    /// <summary>Returns a role. Fails with <see cref="ErrorCode.NotFound"/> if there is none.</summary>
    public ValueTask<AccessRole> GetRoleAsync(string name, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.GetRole(name), cancellationToken);

    /// <summary>Creates a role. Fails with <see cref="ErrorCode.PreconditionFailed"/> if it exists.</summary>
    public ValueTask<AccessRole> CreateRoleAsync(AccessRole role, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.PutRole(role, mustBeNew: true), cancellationToken);

    /// <summary>Creates a role, or replaces all its rights. The call is idempotent.</summary>
    public ValueTask<AccessRole> PutRoleAsync(AccessRole role, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.PutRole(role, mustBeNew: false), cancellationToken);

    /// <summary>Adds rights and rules to the role of the same name, which is created if necessary. Returns the whole role.</summary>
    public ValueTask<AccessRole> GrantAsync(AccessRole rights, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ChangeRole(rights, "grant"), cancellationToken);

    /// <summary>
    /// Removes rights from the role of the same name, and returns the rest. Fails with <see cref="ErrorCode.NotFound"/> unless the role has each right with
    /// exactly that keyspace and prefix.
    /// </summary>
    public ValueTask<AccessRole> RevokeAsync(AccessRole rights, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ChangeRole(rights, "revoke"), cancellationToken);

    /// <summary>Deletes a role. Returns false if there is none, and fails with <see cref="ErrorCode.PreconditionFailed"/> if a user has it.</summary>
    public ValueTask<bool> DeleteRoleAsync(string name, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.DeleteRole(name), cancellationToken);

    /// <summary>Lists the credentials of a user, or of all users if the name is null. The result contains no tokens.</summary>
    public ValueTask<ImmutableArray<AccessCredential>> ListCredentialsAsync(string? user = null, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.ListCredentials(user), cancellationToken);

    /// <summary>Issues a token or an S3 key for a user, or registers the OpenID subject or certificate name in <paramref name="options"/>.</summary>
    /// <remarks>The request is not repeated after a lost response, because that would issue a second token.</remarks>
    public ValueTask<IssuedCredential> CreateCredentialAsync(string user, CredentialOptions? options = null, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.CreateCredential(user, options ?? new()), cancellationToken);

    /// <summary>Revokes the credential with an <see cref="AccessCredential.Id"/>. Returns false if there is none.</summary>
    public ValueTask<bool> DeleteCredentialAsync(string id, CancellationToken cancellationToken = default) =>
        RunAsync(AccessCalls.DeleteCredential(id), cancellationToken);

    /// <summary>Returns the access mode, as the answering process sees it.</summary>
    public ValueTask<AccessModeStatus> GetModeAsync(CancellationToken cancellationToken = default) => RunAsync(AccessModeCalls.Get(), cancellationToken);

    /// <summary>Stores the access mode for all datacenters. A process that was started with a stricter <c>--access</c> keeps that mode.</summary>
    public ValueTask<AccessModeStatus> SetModeAsync(AccessMode mode, CancellationToken cancellationToken = default) =>
        RunAsync(AccessModeCalls.Set(mode), cancellationToken);

    /// <summary>Returns the requests that the answering process served in the mode <see cref="AccessMode.Audit"/> and would refuse otherwise.</summary>
    /// <remarks>Each process has its own list. To read all of them, use one client for each address and turn off its endpoint discovery.</remarks>
    /// <param name="reset">Whether the process then starts a new list.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<AccessStatus> GetStatusAsync(bool reset = false, CancellationToken cancellationToken = default) =>
        RunAsync(AccessModeCalls.GetStatus(reset), cancellationToken);

    private ValueTask<T> RunAsync<T>(StoreCall<T> call, CancellationToken cancellationToken) => _environment.RunAsync(call, timeout: null, cancellationToken);
}
