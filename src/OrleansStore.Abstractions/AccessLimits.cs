namespace OrleansStore;

/// <summary>The limits of access control. Every process keeps all users, roles and credentials in memory.</summary>
public static class AccessLimits
{
    /// <summary>The longest name of a user or role. A name has ASCII letters, digits and <c>-_.@</c>, and starts with a letter or digit.</summary>
    public const int MaxNameLength = 128;

    /// <summary>The longest OpenID subject, certificate name or description of a credential, in characters.</summary>
    public const int MaxTextLength = 256;

    /// <summary>The most users.</summary>
    public const int MaxUsers = 10_000;

    /// <summary>The most roles.</summary>
    public const int MaxRoles = 1000;

    /// <summary>The most credentials of all users, not counting logins.</summary>
    public const int MaxCredentials = 20_000;

    /// <summary>The most rules of a role.</summary>
    public const int MaxRulesPerRole = 100;

    /// <summary>The most roles of a user.</summary>
    public const int MaxRolesPerUser = 32;

    /// <summary>The most credentials of a user, not counting logins.</summary>
    public const int MaxCredentialsPerUser = 100;

    /// <summary>The most logins of a user. A further login ends the oldest.</summary>
    public const int MaxLoginsPerUser = 16;

    /// <summary>The longest duration of a login.</summary>
    public static readonly TimeSpan LoginDuration = TimeSpan.FromHours(8);
}
