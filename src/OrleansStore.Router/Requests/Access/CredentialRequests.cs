using System.Collections.Immutable;
using OrleansStore.Service.Access.Changes;
using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Requests.Access;

/// <summary>Lists the credentials of one user, or of all if the name is null, by user and age.</summary>
internal sealed class ListCredentialsRequest(string? user) : TableRequest<ImmutableArray<AccessCredential>>
{
    public override string OperationName => "list-credentials";

    protected override TableChange<ImmutableArray<AccessCredential>> Plan(AccessTable table, WallTime now)
    {
        var owner = user is null ? null : UserChanges.Find(table, user);
        var selected = table.Credentials.Where(each => owner is null || each.UserId == owner.Id).Select(static each => each.Info);
        return new([.. selected.OrderBy(static each => each.User, StringComparer.Ordinal).ThenBy(static each => each.CreatedAt)], []);
    }
}

/// <summary>Returns one credential.</summary>
internal sealed class GetCredentialRequest(string id) : TableRequest<AccessCredential>
{
    public override string OperationName => "get-credential";

    protected override TableChange<AccessCredential> Plan(AccessTable table, WallTime now) => new(CredentialChanges.Find(table, id).Info, []);
}

/// <inheritdoc cref="CredentialChanges.Create"/>
internal sealed class CreateCredentialRequest(CredentialSpec spec) : TableRequest<IssuedCredential>
{
    private string? _id;

    public override string OperationName => "create-credential";

    public override string ChangeDescription => $"credential {_id ?? "(none)"} of user {spec.User}: {spec.Kind} {spec.Subject} {spec.Issuer}".TrimEnd();

    protected override TableChange<IssuedCredential> Plan(AccessTable table, WallTime now)
    {
        var change = CredentialChanges.Create(table, spec, now);
        _id = change.Result.Credential.Id;
        return change;
    }
}

/// <inheritdoc cref="CredentialChanges.Delete"/>
internal sealed class DeleteCredentialRequest(string id) : TableRequest<bool>
{
    public override string OperationName => "delete-credential";

    // An administrator may pass the token itself by mistake, and it must not reach the audit log.
    public override string ChangeDescription => $"credential {(CredentialChanges.IsId(id) ? id : "with a malformed id")}";

    protected override TableChange<bool> Plan(AccessTable table, WallTime now) => CredentialChanges.Delete(table, id);
}
