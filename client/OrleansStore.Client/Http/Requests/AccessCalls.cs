using System.Collections.Immutable;
using System.Net;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for users, roles and credentials.</summary>
internal static class AccessCalls
{
    private const string Users = "/v1/access/users";
    private const string Roles = "/v1/access/roles";
    private const string Credentials = "/v1/access/credentials";

    private static readonly HttpStatusCode[] OkOrCreated = [HttpStatusCode.OK, HttpStatusCode.Created];

    public static JsonCall<CallerInfo> WhoAmI() =>
        new(new("whoami", HttpMethod.Get, "/v1/access/whoami"), static (_, body) => ContractJson.Read<CallerAnswer>(body).ToCaller());

    public static JsonCall<ImmutableArray<AccessUser>> ListUsers() => new(
        new("list-users", HttpMethod.Get, Users), static (_, body) => [.. ContractJson.Read<UsersAnswer>(body).Users.Select(static user => user.ToUser())]);

    public static JsonCall<AccessUser> GetUser(string name) => new(new("get-user", HttpMethod.Get, $"{Users}/{Check(name)}"), ReadUser);

    public static AccessChangeCall<AccessUser> PutUser(string name, IEnumerable<string> roles, bool mustBeNew) =>
        new(Put("put-user", $"{Users}/{Check(name)}", Write(roles), mustBeNew), ReadUser);

    public static AccessChangeCall<AccessUser> ChangeUser(string name, string action, IEnumerable<string> roles) =>
        new(new("change-user", HttpMethod.Post, $"{Users}/{Check(name)}/{action}", Write(roles)), ReadUser);

    public static AccessChangeCall<bool> DeleteUser(string name) => new Deletion("delete-user", $"{Users}/{Check(name)}");

    public static JsonCall<ImmutableArray<AccessRole>> ListRoles() => new(
        new("list-roles", HttpMethod.Get, Roles), static (_, body) => [.. ContractJson.Read<RolesAnswer>(body).Roles.Select(static role => role.ToRole())]);

    public static JsonCall<AccessRole> GetRole(string name) => new(new("get-role", HttpMethod.Get, $"{Roles}/{Check(name)}"), ReadRole);

    public static AccessChangeCall<AccessRole> PutRole(AccessRole role, bool mustBeNew) => new(Put("put-role", PathOf(role), Write(role), mustBeNew), ReadRole);

    public static AccessChangeCall<AccessRole> ChangeRole(AccessRole rights, string action) =>
        new(new("change-role", HttpMethod.Post, $"{PathOf(rights)}/{action}", Write(rights)) { Statuses = OkOrCreated }, ReadRole);

    public static AccessChangeCall<bool> DeleteRole(string name) => new Deletion("delete-role", $"{Roles}/{Check(name)}");

    public static JsonCall<ImmutableArray<AccessCredential>> ListCredentials(string? user) => new(
        new("list-credentials", HttpMethod.Get, user is null ? Credentials : $"{Credentials}?user={Check(user)}"),
        static (_, body) => [.. ContractJson.Read<CredentialsAnswer>(body).Credentials.Select(static each => each.ToCredential())]);

    public static AccessChangeCall<IssuedCredential> CreateCredential(string user, CredentialOptions options)
    {
        var body = new CredentialBody(
            Check(user), AccessNames.Of(options.Kind), options.Subject, options.TimeToLive, options.Description, options.Keyspace, options.Issuer);
        return new(new("create-credential", HttpMethod.Post, Credentials, ContractJson.Write(body)) { Statuses = OkOrCreated }, ReadIssued)
        {
            IsRepeatable = false,
        };
    }

    // A caller may pass the token itself, which must reach neither a URL nor a message.
    public static AccessChangeCall<bool> DeleteCredential(string id) => id is { Length: 16 } && id.All(char.IsAsciiHexDigitLower)
        ? new Deletion("delete-credential", $"{Credentials}/{id}")
        : throw new ArgumentException("The id of a credential has 16 hexadecimal digits. It is not the token itself; list the credentials to find it.");

    // A name becomes a segment of the path, so one such as "../roles/x" must not be sent.
    private static string Check(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var isValid = name.Length is > 0 and <= AccessLimits.MaxNameLength && char.IsAsciiLetterOrDigit(name[0])
            && name.All(static each => char.IsAsciiLetterOrDigit(each) || each is '-' or '_' or '.' or '@');
        return AccessTokens.IsToken(name) ? throw new ArgumentException("A token was given in place of the name of a user or role.")
            : isValid ? name
            : throw new ArgumentException(
                $"The name of a user or role has 1 to {AccessLimits.MaxNameLength} ASCII letters, digits and -_.@, and starts with a letter or digit.");
    }

    private static string PathOf(AccessRole role)
    {
        ArgumentNullException.ThrowIfNull(role);
        return $"{Roles}/{Check(role.Name)}";
    }

    private static JsonRequest Put(string operation, string path, byte[] body, bool mustBeNew) =>
        new(operation, HttpMethod.Put, path, body) { Statuses = OkOrCreated, Header = mustBeNew ? (HeaderNames.IfNoneMatch, "*") : null };

    private static byte[] Write(IEnumerable<string> roles) => ContractJson.Write(new UserBody([.. roles.Select(Check)]));

    private static byte[] Write(AccessRole role) => ContractJson.Write(RoleBody.Of(role));

    private static AccessUser ReadUser(HttpStatusCode status, ReadOnlySpan<byte> body) => ContractJson.Read<UserAnswer>(body).ToUser();

    private static AccessRole ReadRole(HttpStatusCode status, ReadOnlySpan<byte> body) => ContractJson.Read<RoleAnswer>(body).ToRole();

    private static IssuedCredential ReadIssued(HttpStatusCode status, ReadOnlySpan<byte> body)
    {
        var answer = ContractJson.Read<CredentialAnswer>(body);
        return new IssuedCredential(answer.ToCredential(), answer.Token);
    }

    private sealed class Deletion(string operation, string path)
        : AccessChangeCall<bool>(new(operation, HttpMethod.Delete, path) { Statuses = [HttpStatusCode.NoContent] }, static (_, _) => true)
    {
        // If a retry finds nothing, the attempt whose response was lost counts as the deletion.
        public override bool GiveUp(bool mayBeUnderWay, StoreException fault) =>
            fault.Code == ErrorCode.NotFound ? mayBeUnderWay : base.GiveUp(mayBeUnderWay, fault);
    }
}
