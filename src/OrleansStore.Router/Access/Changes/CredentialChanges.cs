using OrleansStore.Placement;
using OrleansStore.Service.Access.Tables;
using static OrleansStore.Service.Access.Changes.AccessValidation;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Plans the changes of credentials and logins.</summary>
internal static class CredentialChanges
{
    /// <summary>Creates a credential, and deletes the expired credentials of the same user.</summary>
    public static TableChange<IssuedCredential> Create(AccessTable table, CredentialSpec spec, WallTime now)
    {
        Check(spec);
        var user = UserChanges.Find(table, spec.User);
        var expired = table.CredentialsOf(user.Id).Where(each => each.IsExpired(now)).ToList();
        var issuer = spec.Issuer is null ? null : IssuerUrl.Normalize(spec.Issuer);
        if (spec.Subject is { } subject && table.FindSubject(spec.Kind, subject, issuer) is { } other && !expired.Contains(other))
        {
            throw new StoreException(
                ErrorCode.PreconditionFailed, $"'{subject}' already belongs to the user '{other.Info.User}', as credential {other.Info.Id}. Nothing changed.");
        }

        CheckMayAdd(table, user, expired);
        var info = new AccessCredential(RandomIds.NewCredentialId(), user.Name, spec.Kind)
        {
            Subject = spec.Subject,
            Issuer = issuer,
            Keyspace = spec.Kind == CredentialKind.S3Key ? spec.Keyspace ?? Keyspace.DefaultName : null,
            Description = spec.Description,
            CreatedAt = now,
            ExpiresAt = now + spec.TimeToLive,
        };
        return Issue(info, user.Id, expired);
    }

    /// <summary>Gives a user a password, and deletes the previous one with its logins. The same change may create the user.</summary>
    public static TableChange<bool> SetPassword(AccessTable table, AccessUser user, PasswordToken password, WallTime now)
    {
        var previous = table.FindPassword(user.Id);
        CheckMayAdd(table, user, previous is null ? [] : [previous]);
        var info = new AccessCredential(RandomIds.NewCredentialId(), user.Name, CredentialKind.Token) { Description = "etcd password", CreatedAt = now };
        var put = AccessRecords.Put(new StoredCredential(info, user.Id, TokenHash.Of(password.Token)) { Salt = password.Salt });
        return new(true, previous is null ? [put] : Delete(table, previous.Info.Id).Writes.Add(put));
    }

    /// <summary>Creates the token of a login, and ends the user's expired and excess logins.</summary>
    public static TableChange<IssuedCredential> Login(AccessTable table, Caller caller, WallTime now)
    {
        var parent = Find(table, caller.Credential!.Id);
        var logins = table.CredentialsOf(parent.UserId).Where(static each => each.IsLogin).ToList();
        var kept = logins.Where(each => !each.IsExpired(now)).OrderBy(static each => each.Info.CreatedAt).TakeLast(AccessLimits.MaxLoginsPerUser - 1);
        var end = now + AccessLimits.LoginDuration;
        var info = new AccessCredential(RandomIds.NewCredentialId(), parent.Info.User, CredentialKind.Token)
        {
            CreatedAt = now,
            ExpiresAt = caller.ExpiresAt < end ? caller.ExpiresAt : end,
            ParentId = parent.Info.Id,
        };
        return Issue(info, parent.UserId, logins.Except(kept));
    }

    /// <summary>Deletes a credential and the logins that were made with it.</summary>
    public static TableChange<bool> Delete(AccessTable table, string id)
    {
        var ended = table.CredentialsOf(Find(table, id).UserId).Where(each => each.Info.Id == id || each.Info.ParentId == id);
        return new(true, [.. ended.Select(AccessRecords.Delete)]);
    }

    // The messages do not repeat a malformed id, because an administrator may have passed the token itself.
    public static StoredCredential Find(AccessTable table, string id) => !IsId(id)
        ? throw Invalid("The id of a credential has 16 hexadecimal digits. It is not the token itself; list the credentials to find it.")
        : table.FindCredential(id) ?? throw new StoreException(ErrorCode.NotFound, $"The store has no credential {id}.");

    public static bool IsId(string id) => id.Length == 16 && id.All(char.IsAsciiHexDigitLower);

    private static TableChange<IssuedCredential> Issue(AccessCredential info, ulong userId, IEnumerable<StoredCredential> ended)
    {
        var token = info.Kind == CredentialKind.Token ? AccessTokens.Create() : null;
        var secret = info.Kind == CredentialKind.S3Key ? S3Secret.Create() : null;
        var stored = new StoredCredential(info, userId, token is null ? null : TokenHash.Of(token)) { Secret = secret };
        return new(new IssuedCredential(info, token ?? secret?.Value), [.. ended.Select(AccessRecords.Delete), AccessRecords.Put(stored)]);
    }

    private static void CheckMayAdd(AccessTable table, AccessUser user, IEnumerable<StoredCredential> ended)
    {
        if (user.Id == 0)
        {
            throw Invalid($"The user '{user.Name}' stands for callers without a credential, so it cannot have one.");
        }

        var added = 1 - ended.Count(static each => !each.IsLogin);
        CheckCount(table.CredentialCount + added, AccessLimits.MaxCredentials, "credentials");
        CheckCount(table.CredentialsOf(user.Id).Count(static each => !each.IsLogin) + added, AccessLimits.MaxCredentialsPerUser, "credentials of a user");
    }

    private static void Check(CredentialSpec spec)
    {
        if (!Enum.IsDefined(spec.Kind) || (spec.Kind is CredentialKind.Token or CredentialKind.S3Key) != (spec.Subject is null))
        {
            throw Invalid("An OpenID or certificate credential needs a subject, and a token or S3 key must not have one.");
        }

        if (spec.Keyspace is not null && (spec.Kind != CredentialKind.S3Key || !Keyspace.IsName(spec.Keyspace)))
        {
            throw Invalid("Only an S3 key has a keyspace, and it must be a valid keyspace name.");
        }

        if (spec.Issuer is not null && (spec.Kind != CredentialKind.OpenId || !IssuerUrl.IsValid(spec.Issuer)))
        {
            throw Invalid($"Only an OpenID credential has an issuer, and it {IssuerUrl.Rule}.");
        }

        if (spec.TimeToLive < TimeSpan.FromSeconds(1) || spec.TimeToLive > StoreLimits.MaxTimeToLive)
        {
            throw Invalid($"The time to live of a credential must be from one second to {StoreLimits.MaxTimeToLive.TotalDays} days.");
        }

        CheckText("subject", spec.Subject);
        CheckText("issuer", spec.Issuer);
        CheckText("description", spec.Description);
    }
}
