using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Access;

/// <summary>Prints users, roles and credentials as tables, or as one line of the HTTP API's JSON for each.</summary>
internal static class AccessOutput
{
    public static ExitCode Write(CliSession session, IEnumerable<AccessUser> users) =>
        Write(session, users, UserAnswer.Of, ["user", "roles"], static user => [[user.Name, string.Join(',', user.Roles)]]);

    public static ExitCode Write(CliSession session, AccessRole role) => Write(session, [role]);

    public static ExitCode Write(CliSession session, IEnumerable<AccessRole> roles) => Write(
        session,
        roles,
        RoleAnswer.Of,
        ["role", "rights", "keyspace", "prefix"],
        static role => RowsOf(role.Rights, role.Rules).Select(row => (string[])[role.Name, .. row]));

    public static ExitCode Write(CliSession session, IEnumerable<AccessCredential> credentials) => Write(
        session,
        credentials,
        CredentialAnswer.Of,
        ["id", "user", "kind", "subject", "created", "expires", "description"],
        static each =>
        [
            [
                each.Id, each.User, each.ParentId is null ? AccessNames.Of(each.Kind) : "login",
                each.Keyspace is { } keyspace ? $"keyspace {keyspace}" : each.Issuer is { } issuer ? $"{each.Subject} of {issuer}" : each.Subject ?? "",
                each.CreatedAt.ToString(), each.ExpiresAt is { } end ? end.ToString() : "never", each.Description ?? "",
            ],
        ]);

    /// <summary>Prints a new credential. Standard output has only the token, or the variables of an S3 key, for scripts.</summary>
    public static ExitCode Write(CliSession session, IssuedCredential issued)
    {
        if (issued.Token is not { } token)
        {
            return Write(session, [issued.Credential]);
        }

        var (id, isS3Key) = (issued.Credential.Id, issued.Credential.Kind == CredentialKind.S3Key);
        session.Notify($"ostore: Issued the {(isS3Key ? "S3 key" : "token")} {id} for {issued.Credential.User}. It is shown only once.");
        string[] lines = isS3Key ? [$"AWS_ACCESS_KEY_ID={id}", $"AWS_SECRET_ACCESS_KEY={token}"] : [token];
        return session.WriteResult(
            CredentialAnswer.Of(issued.Credential) with { Token = token }, ContractJson.TypeOf<CredentialAnswer>(), lines.Select(TerminalText.Plain));
    }

    public static ExitCode Write(CliSession session, CallerInfo caller)
    {
        var table = new TextTable("rights", "keyspace", "prefix");
        foreach (var row in RowsOf(caller.Rights, caller.Rules))
        {
            table.Add(row);
        }

        string[] summary =
        [
            $"user: {caller.User}",
            .. caller.Credential is { } credential ? [$"credential: {AccessNames.Of(credential.Kind)} {credential.Id}"] : Array.Empty<string>(),
            .. caller.Credential?.ExpiresAt is { } end ? [$"expires: {end}"] : Array.Empty<string>(),
            $"roles: {(caller.Roles.IsEmpty ? "none" : string.Join(',', caller.Roles))}",
            $"mode: {AccessNames.Of(caller.Mode)}",
        ];
        return session.WriteResult(CallerAnswer.Of(caller), ContractJson.TypeOf<CallerAnswer>(), [.. summary.Select(TerminalText.Plain), "", .. table.Lines()]);
    }

    /// <summary>Deletes a user, role or credential, and reports it.</summary>
    /// <exception cref="FailureException">It does not exist.</exception>
    public static async Task<ExitCode> DeleteAsync(
        CliSession session, string kind, string name, Func<string, CancellationToken, ValueTask<bool>> delete, CancellationToken cancellationToken) =>
        await delete(name, cancellationToken)
            ? session.WriteResult(new DeletedOutput(name), AccessJson.Default.DeletedOutput, $"deleted {kind} {name}")
            : throw new FailureException(ErrorCode.NotFound, $"The store has no {kind} '{name}'.", $"List them with: ostore access {kind} list");

    private static IEnumerable<string[]> RowsOf(StoreRights rights, IEnumerable<AccessRule> rules)
    {
        var forKeys = rules.Select(static rule => (string[])
            [string.Join(',', AccessNames.Of(rule.Rights)), rule.Keyspace, rule.Prefix.IsEmpty ? "(all keys)" : KeyText.Show(rule.Prefix.Span)]);
        return (rights == StoreRights.None ? forKeys : forKeys.Prepend([string.Join(',', AccessNames.Of(rights)), "", ""])).DefaultIfEmpty(["none", "", ""]);
    }

    private static ExitCode Write<TItem, TAnswer>(
        CliSession session, IEnumerable<TItem> items, Func<TItem, TAnswer> toAnswer, string[] columns, Func<TItem, IEnumerable<string[]>> toRows)
    {
        var table = new TextTable(columns);
        foreach (var item in items)
        {
            session.WriteResult(toAnswer(item), ContractJson.TypeOf<TAnswer>());
            toRows(item).ToList().ForEach(table.Add);
        }

        session.WriteLines(session.IsJson ? [] : table.Lines());
        return ExitCode.Ok;
    }
}
