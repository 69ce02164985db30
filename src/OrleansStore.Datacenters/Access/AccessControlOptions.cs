using OrleansStore.Datacenters.Links;
using OrleansStore.Diagnostics;

namespace OrleansStore.Datacenters.Access;

/// <summary>The access control settings of a process.</summary>
public sealed record AccessControlOptions
{
    /// <summary>The name of the root token file in the data folder.</summary>
    public const string DefaultRootTokenFile = "root-token";

    /// <summary>The longest <see cref="Grace"/>.</summary>
    public static readonly TimeSpan MaxGrace = TimeSpan.FromDays(365);

    private readonly AccessMode? _mode;

    /// <summary>
    /// The least strict mode that this process obeys. At each start, it raises the mode of the store to this one. It never lowers it, so the default,
    /// <see cref="AccessMode.Off"/>, follows the store.
    /// </summary>
    /// <remarks>A process that listens beyond loopback starts only if access control is on, or if you have set <see cref="AccessMode.Off"/> yourself.</remarks>
    public AccessMode Mode { get => _mode ?? AccessMode.Off; init => _mode = value; }

    /// <summary>
    /// How long a process that cannot confirm its users and roles still serves requests that need no other datacenter. It misses revocations during that time.
    /// Default 1 hour; zero fails closed.
    /// </summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The file with the hash of the root token, as <c>ostore access root-token</c> writes it. It may appear, change and vanish while the process runs. Null
    /// means <see cref="DefaultRootTokenFile"/> in the data folder, or no root token if the data is in PostgreSQL.
    /// </summary>
    public string? RootTokenFile { get; init; }

    /// <summary>The file to which refusals and administrative changes are appended, or null for none. Several datacenters may share it.</summary>
    public string? AuditLogFile { get; init; }

    /// <summary>How clients reach the HTTP API of this datacenter. It determines the warnings, and whether access control can be turned on.</summary>
    public HttpExposure Http { get; init; }

    /// <summary>Whether the operator has chosen a store that serves everyone.</summary>
    internal bool IsOffByChoice => _mode == AccessMode.Off;

    /// <summary>One address at which other machines reach this process, on any port; null if none is known.</summary>
    internal PeerEndpoint? ExposedAt { get; init; }

    /// <summary>Whether an application's silo accepts Orleans connections from other machines without TLS.</summary>
    internal bool HasOpenSiloPorts { get; init; }

    /// <summary>Whether the process may run only with access control on.</summary>
    internal bool NeedsModeOn => !IsOffByChoice && (ExposedAt is not null || Http != HttpExposure.Loopback);

    /// <summary>Notes the first address that is not a loopback address.</summary>
    internal AccessControlOptions ListeningOn(params IEnumerable<PeerEndpoint> addresses) =>
        this with { ExposedAt = ExposedAt ?? addresses.Where(static address => !address.IsLoopback).Cast<PeerEndpoint?>().FirstOrDefault() };

    /// <summary>Returns all errors, each with the offending values.</summary>
    internal IReadOnlyList<string> FindErrors(PeerSecurityOptions peers)
    {
        List<string> errors = [];
        errors.Require(Enum.IsDefined(Mode), $"The access mode {Mode} must be Off, Audit or On.");
        errors.Require(Grace >= TimeSpan.Zero && Grace <= MaxGrace, $"The access grace period {Grace} must be between 0 and {Durations.Format(MaxGrace)}.");
        errors.Require(IsPath(RootTokenFile), $"The path of the root token file must not be empty or contain a null character.");
        errors.Require(IsPath(AuditLogFile), $"The path of the audit log must not be empty or contain a null character.");
        if (Mode == AccessMode.On)
        {
            errors.AddRange(FindGaps(peers).Select(static gap => $"Access control cannot be on: {gap}"));
        }

        return errors;
    }

    /// <summary>Lists the ways around access control that these settings leave open, each with its remedy.</summary>
    internal IEnumerable<string> FindGaps(PeerSecurityOptions peers)
    {
        if (Http == HttpExposure.PlainText)
        {
            yield return "HTTP is served beyond loopback without TLS, so tokens could be read on the network. " +
                "Set --http-certificate and --http-key, or --insecure-http behind a proxy that provides TLS.";
        }

        if (peers is { InsecurePeers: true, IsTls: false })
        {
            yield return "--insecure-peers gives full access to anyone who can reach the peer port. " +
                "Replace it with --peer-certificate, --peer-key and --peer-authority.";
        }
        else if (HasOpenSiloPorts)
        {
            yield return "the silo's ports give full access to anyone who can reach them. Call UseTls on the silo builder, and require client certificates.";
        }
    }

    private static bool IsPath(string? path) => path is null || (!string.IsNullOrWhiteSpace(path) && !path.Contains('\0', StringComparison.Ordinal));
}
