namespace OrleansStore;

/// <summary>A credential that was just created. Its text form does not show the token.</summary>
/// <param name="credential">The description of the credential.</param>
/// <param name="token">The token, if the credential is one.</param>
public sealed class IssuedCredential(AccessCredential credential, string? token)
{
    /// <summary>The description of the credential.</summary>
    public AccessCredential Credential { get; } = credential;

    /// <summary>The token, or null for another kind of credential. The store keeps only its hash, and cannot show it again.</summary>
    public string? Token { get; } = token;
}
