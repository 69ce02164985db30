using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Access;

/// <summary>The name that a certificate or an OpenID token proves.</summary>
/// <param name="Kind">The kind of the credential.</param>
/// <param name="Subject">The common name, or the claim <c>sub</c>.</param>
/// <param name="Issuer">The normalized URL of the OpenID issuer; null for a certificate.</param>
/// <param name="IsOfDefaultIssuer">Whether the credentials that name no issuer belong to this one.</param>
internal sealed record SubjectName(CredentialKind Kind, string Subject, string? Issuer = null, bool IsOfDefaultIssuer = false)
{
    public StoredCredential? FindIn(AccessTable table) =>
        table.FindSubject(Kind, Subject, Issuer) ?? (IsOfDefaultIssuer ? table.FindSubject(Kind, Subject) : null);
}
