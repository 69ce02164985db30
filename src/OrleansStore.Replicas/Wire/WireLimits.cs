using OrleansStore.Consensus;
using OrleansStore.Service.Peers;

namespace OrleansStore.Service.Wire;

/// <summary>The limits of the wire format. Decoders enforce them, so they may be raised (with a feature level) but not lowered.</summary>
public static class WireLimits
{
    /// <summary>The longest payload, in bytes.</summary>
    public const int MaxPayloadBytes = IPeerLinks.MaxPayloadBytes;

    /// <summary>
    /// The longest transaction, in bytes of its encoding (<see cref="Buckets.Commands.TransactionCodec.Measure"/>), that always fits into one payload,
    /// forwarded as well as in an append. A longer one must be refused before it is proposed: once in the log it could reach no follower.
    /// </summary>
    public const int MaxTransactionBytes = MaxPayloadBytes - EnvelopeBytes;

    /// <summary>The largest <see cref="RaftOptions.MaxAppendBytes"/> with which every append fits into one payload, however many entries it has.</summary>
    public const int MaxAppendBytes = MaxPayloadBytes - EnvelopeBytes;

    /// <summary>
    /// The largest page that is requested from another datacenter, in bytes as <see cref="ScanRequest.MaxBytes"/> counts them. A larger limit is lowered when
    /// the request is encoded, so the page ends earlier and returns a continuation key.
    /// </summary>
    public const int MaxPageBytes = MaxPayloadBytes - EnvelopeBytes - (ScanRequest.MaxLimit * MaxRecordOverheadBytes);

    /// <summary>
    /// The maximum number of entries in a message. Each entry counts at least <see cref="Entry.OverheadBytes"/> against the Raft size limits.
    /// </summary>
    public const int MaxEntries = MaxPayloadBytes / Entry.OverheadBytes;

    /// <summary>The longest name of a principal, in bytes of UTF-8.</summary>
    public const int MaxPrincipalNameBytes = 1024;

    /// <summary>The longest authentication type of a principal, in bytes of UTF-8.</summary>
    public const int MaxAuthenticationTypeBytes = 256;

    /// <summary>The largest forwarded request or reply on the control connection, in bytes. It keeps large payloads from delaying heartbeats.</summary>
    public const int MaxControlForwardBytes = 64 * 1024;

    /// <summary>The maximum remaining time of a forwarded request, 10 minutes. A later deadline is shortened to it.</summary>
    public static readonly TimeSpan MaxRemainingTime = TimeSpan.FromMinutes(10);

    /// <summary>The maximum retry delay, 1 hour. A longer delay is shortened to it.</summary>
    public static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    /// <summary>The space reserved around a transaction, entry or page for the header, ids, times, principal, trace context, request id and next key.</summary>
    internal const int EnvelopeBytes = 4 * 1024;

    /// <summary>The maximum encoded size of a record without its key, content type and value.</summary>
    internal const int MaxRecordOverheadBytes = 80;

    /// <summary>The most members in each list of a configuration.</summary>
    internal const int MaxMembersPerList = byte.MaxValue;
}
