using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using OrleansStore.Http.Listening;
using OrleansStore.Service.Access;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Http.Authentication;

/// <summary>Finds the user of a client certificate. The name is read once per connection.</summary>
internal sealed class CertificateLogins(Authenticator users, TimeProvider time)
{
    private const string CommonNameOid = "2.5.4.3";

    // The listener closes the connection when its certificate expires. A running request must not be refused before that, or its client would not resume it.
    private static readonly TimeSpan ClosingTime = TimeSpan.FromSeconds(30);

    private static readonly Caller Nameless =
        Caller.Rejected("The client certificate must have exactly one common name, or no common name and exactly one DNS name.");

    // An entry lives as long as its connection.
    private readonly ConditionalWeakTable<PresentedCertificate, VerifiedSubject?> _subjects = [];

    public ValueTask<Caller> AuthenticateAsync(PresentedCertificate presented, TableLookup lookup, CancellationToken cancellationToken)
    {
        if (presented.FindError(time.GetUtcNow()) is { } error)
        {
            presented.MarkRefused();
            return new(Caller.Rejected($"{error} Its name is '{AuditText.Of(NameOf(presented.Certificate))}'."));
        }

        return _subjects.GetValue(presented, ReadSubject) is { } subject ? subject.FindCallerAsync(users, lookup, cancellationToken) : new(Nameless);
    }

    /// <summary>Returns the name of a certificate, or null if it has none or several.</summary>
    /// <remarks><see cref="X509Certificate2.GetNameInfo"/> would fall back to the organization, which many certificates share.</remarks>
    internal static string? NameOf(X509Certificate2 certificate)
    {
        try
        {
            // A part with several attributes could hide a common name.
            var parts = certificate.SubjectName.EnumerateRelativeDistinguishedNames().ToList();
            if (parts.Exists(static part => part.HasMultipleElements))
            {
                return null;
            }

            var names = parts.Where(static part => part.GetSingleElementType().Value == CommonNameOid).Select(static part => part.GetSingleElementValue());
            var alternatives = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(static each => each.EnumerateDnsNames());
            return (names.Any() ? names : alternatives).ToList() is [{ Length: > 0 } name] ? name : null;
        }
        catch (CryptographicException)
        {
            // A name that cannot be decoded identifies no user.
            return null;
        }
    }

    private static VerifiedSubject? ReadSubject(PresentedCertificate presented) =>
        NameOf(presented.Certificate) is { } name ? new(new(CredentialKind.Certificate, name), EndOf(presented.ValidUntil!.Value)) : null;

    // A certificate without an expiry has the last second of the year 9999.
    private static DateTimeOffset EndOf(DateTimeOffset expiry) => expiry < DateTimeOffset.MaxValue - ClosingTime ? expiry + ClosingTime : expiry;
}
