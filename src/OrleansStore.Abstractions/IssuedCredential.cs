namespace OrleansStore;

/// <summary>A credential that was just created. Its text form does not show the token.</summary>
/// <param name="credential">The description of the credential.</param>
/// <param name="token">The token or the secret of an S3 key, if the credential has one.</param>
public sealed class IssuedCredential(AccessCredential credential, string? token)
{
    /// <summary>The description of the credential.</summary>
    public AccessCredential Credential { get; } = credential;

    /// <summary>The token, or the secret of an S3 key; null for another kind of credential. The store never shows it again.</summary>
    public string? Token { get; } = token;
}
