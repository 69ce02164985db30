namespace OrleansStore;

/// <summary>The way in which a caller proves that it is a user.</summary>
public enum CredentialKind
{
    /// <summary>A token that the store issued.</summary>
    Token = 1,

    /// <summary>A token of the OpenID Connect issuer, identified by its subject.</summary>
    OpenId = 2,

    /// <summary>A TLS client certificate, identified by its name.</summary>
    Certificate = 3,

    /// <summary>An access key for the S3 front. Its access key id is the id of the credential.</summary>
    S3Key = 4,
}
