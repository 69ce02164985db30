using OrleansStore.Service.Availability;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Certificates;

/// <summary>The certificates of one datacenter in this process, for its status. Their owners set them at startup.</summary>
internal sealed class CertificateInventory(Supervisor supervisor)
{
    /// <summary>The certificate of the ports for clients; null without TLS.</summary>
    public RenewableCertificate? Http { get; set => field = Supervise(value); }

    /// <summary>The certificate of the links; null without TLS.</summary>
    public RenewableCertificate? Peer { get; set => field = Supervise(value); }

    public bool RequiresClientCertificate { get; set; }

    /// <summary>The earliest expiry of all certificates and authorities; null if there are none.</summary>
    public DateTime? EarliestEnd => All.Min(static each => (DateTime?)each.Current.EarliestEnd);

    private IEnumerable<RenewableCertificate> All => new[] { Http, Peer }.OfType<RenewableCertificate>();

    /// <summary>Returns a warning if an authority for clients is set, but keeps no client out.</summary>
    public ReadinessReason? FindOpenAccess(AccessMode mode) => mode != AccessMode.On && !RequiresClientCertificate && Http is { Current.HasAuthorities: true }
        ? new(
            ReadinessCodes.ClientCertificateOptional,
            "Clients without a certificate can read and change all data, although --http-client-authority is set. " +
            "Add --http-require-client-certificate, or use --access on.",
            IsBlocking: false)
        : null;

    public IEnumerable<ReadinessReason> ListWarnings(AccessMode mode, DateTimeOffset now) =>
        All.SelectMany(each => each.ListWarnings(now)).Concat(FindOpenAccess(mode) is { } open ? [open] : []);

    private RenewableCertificate? Supervise(RenewableCertificate? certificate)
    {
        if (certificate?.Checks is { } checks)
        {
            supervisor.Add(checks);
        }

        return certificate;
    }
}
