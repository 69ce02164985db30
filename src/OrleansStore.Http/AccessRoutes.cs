using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Http.Access;
using OrleansStore.Http.OpenApi;
using OrleansStore.Http.Routing;
using static OrleansStore.Http.Problems.ProblemTypes;

namespace OrleansStore.Http;

/// <summary>The operations of access control, with the metadata of the OpenAPI document.</summary>
internal static class AccessRoutes
{
    private static readonly ApiParameter Name = new(
        "name", "ASCII letters, digits and `-_.@`, starting with a letter or digit.", ApiLocation.Path, "'type':'string','maxLength':128");

    private static readonly ApiParameter CreateOnly = new("If-None-Match", "`*` refuses to replace an existing one.", ApiLocation.Header)
    {
        Problems = [PreconditionFailed],
    };

    public static void Map(RouteGroup api)
    {
        var administration = api with { Entry = RouteEntry.Administrator };
        MapUsers(administration);
        MapRoles(administration);
        MapCredentials(administration);
        MapMode(administration);
        MapCaller(api);
    }

    private static void MapUsers(RouteGroup api)
    {
        api.Get("/v1/access/users", "listUsers", UserHandler.ListAsync, "Lists all users.").Returns<UsersAnswer>();
        api.Get("/v1/access/users/{name}", "getUser", UserHandler.ReadAsync, "Shows a user.").With(Name).Returns<UserAnswer>().Fails(NotFound);
        api.Put("/v1/access/users/{name}", "putUser", UserHandler.PutAsync, "Creates a user, or replaces its roles.")
            .With(Name, CreateOnly).Body(typeof(UserBody), isRequired: false)
            .Returns<UserAnswer>(200, "Replaced.").Returns<UserAnswer>(201, "Created.").Fails(NotFound, Unsafe, OutcomeUnknown);
        api.Delete("/v1/access/users/{name}", "deleteUser", UserHandler.DeleteAsync, "Deletes a user and all its credentials.")
            .With(Name).Returns(204, "Deleted.").Fails(NotFound, Unsafe, OutcomeUnknown);
        api.Post("/v1/access/users/{name}/grant", "grantRoles", UserHandler.GrantAsync, "Adds roles to a user, and can remove others in the same step.")
            .With(Name).Body(typeof(GrantBody)).Returns<UserAnswer>().Fails(NotFound, Unsafe, OutcomeUnknown);
        api.Post("/v1/access/users/{name}/revoke", "revokeRoles", UserHandler.RevokeAsync, "Removes roles from a user, which must have all of them.")
            .With(Name).Body(typeof(UserBody)).Returns<UserAnswer>().Fails(NotFound, Unsafe, OutcomeUnknown);
    }

    private static void MapRoles(RouteGroup api)
    {
        api.Get("/v1/access/roles", "listRoles", RoleHandler.ListAsync, "Lists all roles.").Returns<RolesAnswer>();
        api.Get("/v1/access/roles/{name}", "getRole", RoleHandler.ReadAsync, "Shows a role.").With(Name).Returns<RoleAnswer>().Fails(NotFound);
        api.Put("/v1/access/roles/{name}", "putRole", RoleHandler.PutAsync, "Creates a role, or replaces its rights.")
            .With(Name, CreateOnly).Body(typeof(RoleBody), isRequired: false)
            .Returns<RoleAnswer>(200, "Replaced.").Returns<RoleAnswer>(201, "Created.").Fails(Unsafe, OutcomeUnknown);
        api.Delete("/v1/access/roles/{name}", "deleteRole", RoleHandler.DeleteAsync, "Deletes a role that no user has.")
            .With(Name).Returns(204, "Deleted.").Fails(NotFound, PreconditionFailed, OutcomeUnknown);
        api.Post("/v1/access/roles/{name}/grant", "grantRights", RoleHandler.GrantAsync, "Adds rights to a role, and creates the role if necessary.")
            .With(Name).Body(typeof(RoleBody)).Returns<RoleAnswer>(200, "Changed.").Returns<RoleAnswer>(201, "Created.").Fails(OutcomeUnknown);
        api.Post("/v1/access/roles/{name}/revoke", "revokeRights", RoleHandler.RevokeAsync, "Removes rights from a role.")
            .WithDescription("Each right must be in a rule with exactly the given keyspace and prefix. Otherwise nothing changes.")
            .With(Name).Body(typeof(RoleBody)).Returns<RoleAnswer>().Fails(NotFound, Unsafe, OutcomeUnknown);
    }

    private static void MapCredentials(RouteGroup api)
    {
        var id = new ApiParameter("id", "The id of the credential, not its token.", ApiLocation.Path, "'type':'string','pattern':'^[0-9a-f]{16}$'");
        api.Get("/v1/access/credentials", "listCredentials", CredentialHandler.ListAsync, "Lists credentials and logins, without their tokens.")
            .With(new ApiParameter("user", "Only those of this user.")).Returns<CredentialsAnswer>().Fails(NotFound);
        api.Post("/v1/access/credentials", "createCredential", CredentialHandler.CreateAsync, "Creates a credential for a user.")
            .WithDescription("No later response has the token, or the secret of an S3 key.")
            .With(new ApiParameter("Location", "The path of the credential.", ApiLocation.ResponseHeader))
            .Body(typeof(CredentialBody)).Returns<CredentialAnswer>(201, "Created.").Fails(NotFound, PreconditionFailed, OutcomeUnknown);
        api.Get("/v1/access/credentials/{id}", "getCredential", CredentialHandler.ReadAsync, "Shows a credential.")
            .With(id).Returns<CredentialAnswer>().Fails(NotFound);
        api.Delete("/v1/access/credentials/{id}", "deleteCredential", CredentialHandler.DeleteAsync, "Revokes a credential and the logins made with it.")
            .With(id).Returns(204, "Revoked.").Fails(NotFound, Unsafe, OutcomeUnknown);
    }

    private static void MapMode(RouteGroup api)
    {
        api.Get("/v1/access/mode", "getAccessMode", ModeHandler.ReadAsync, "Shows the access mode.").Returns<AccessModeAnswer>();
        api.Put("/v1/access/mode", "setAccessMode", ModeHandler.PutAsync, "Changes the access mode of the store.")
            .WithDescription("A process that was started with a stricter mode keeps obeying that one.")
            .Body(typeof(AccessModeBody)).Returns<AccessModeAnswer>().Fails(Unsafe, OutcomeUnknown);
        api.Get("/v1/access/status", "getAccessStatus", ModeHandler.ReadStatusAsync, "Sums up the requests that mode on would have refused.")
            .WithDescription("The list covers only the process that responds.").Returns<AccessStatusAnswer>();
        api.Delete("/v1/access/status", "resetAccessStatus", ModeHandler.ResetStatusAsync, "Returns the access status, and then empties its list.")
            .Returns<AccessStatusAnswer>();
    }

    private static void MapCaller(RouteGroup api)
    {
        var (accepted, authenticated) = (api with { Entry = RouteEntry.Accepted }, api with { Entry = RouteEntry.Authenticated });
        var cookie = new ApiParameter("Set-Cookie", "Sets or removes the login cookie.", ApiLocation.ResponseHeader);
        accepted.Get("/v1/access/whoami", "getCaller", CallerHandler.ReadAsync, "Shows the caller's user and rights.").Returns<CallerAnswer>();
        authenticated.Post("/v1/login", "login", CallerHandler.LoginAsync, "Exchanges a credential for a cookie that is valid for up to 8 hours.")
            .With(cookie).Returns<CredentialAnswer>(201, "Logged in. Only the cookie has the token.").Fails(OutcomeUnknown);
        authenticated.Delete("/v1/login", "logout", CallerHandler.LogoutAsync, "Ends the login that the caller presents.")
            .With(cookie).Returns(204, "Logged out.").Fails(OutcomeUnknown);
    }
}
