namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Keeps a new silo without a master key out of an encrypted store. It would hold the records and the keys of the files in plaintext.</summary>
/// <remarks>A member is never refused, so an operator can turn encryption on one datacenter at a time.</remarks>
internal sealed class PlaintextGuard(FormationState state, PeerReports peers, PlaintextRule rule)
{
    /// <summary>Whether a peer's report may still bring a refusal. A founder must not become a member before that is known.</summary>
    public bool AwaitsReport => rule == PlaintextRule.OnlyAmongPlaintext && peers.Identities.Keys.Any(peer => peers.FindRelease(peer) is null);

    /// <summary>Returns why this silo must stop; null if it may go on. No payload is exchanged before the report of a peer has passed this check.</summary>
    public string? FindRefusal() => rule == PlaintextRule.OnlyAmongPlaintext && state.Own.Phase != FormationPhase.Member
        && peers.Releases.Where(static peer => peer.Value.IsEncrypted).Select(peer => peers.Identities[peer.Key].Name).Min(StringComparer.Ordinal) is { } peer
        ? $"{state.Own.Name} has no master key, but {peer} encrypts the data of the store. No data was copied. Start {state.Own.Name} with " +
            "--encryption-key-file or --encryption-key-command. Only to turn encryption off, start it with --allow-plaintext."
        : null;
}
