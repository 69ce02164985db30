using OrleansStore.Consensus.Registers;

namespace OrleansStore.Datacenters.Identity;

/// <summary>The interface through which the links exchange identities with peers. All calls run on the links' scheduler.</summary>
public interface IHelloExchange
{
    /// <summary>The current identity of this process. All of it is durable.</summary>
    PeerIdentity Own { get; }

    /// <summary>Raised on the links' scheduler after <see cref="Own"/> has changed. The links then send the change to the connected peers.</summary>
    event EventHandler? OwnChanged;

    /// <summary>Called once when the links start, before any other notification.</summary>
    void OnStarted();

    /// <summary>Called at every heartbeat interval while the links run, so that pending work can be retried.</summary>
    /// <param name="now">The links' clock.</param>
    void OnTick(MonotonicTime now)
    {
    }

    /// <summary>Decides whether a link to this peer is allowed.</summary>
    /// <returns>Null if it is. Otherwise, the reason, with the differing field and both values.</returns>
    string? Judge(PeerIdentity peer);

    /// <summary>
    /// Called when an accepted peer announces its identity over the link's current connections. The calls for one peer are in order, and none from an older
    /// session follows one from a newer session.
    /// </summary>
    void OnHello(PeerIdentity peer);

    /// <summary>Returns the history report for a peer, or null if there is none yet. It may change whenever <see cref="OwnChanged"/> is raised.</summary>
    PeerHistory? HistoryFor(PeerIdentity peer) => null;

    /// <summary>Called with a peer's history report from the link's current connections.</summary>
    void OnHistory(PeerIdentity peer, PeerHistory history)
    {
    }

    /// <summary>The local program and data versions for peers, or null for none. It may change whenever <see cref="OwnChanged"/> is raised.</summary>
    PeerRelease? Release => null;

    /// <summary>Called with a peer's program and data versions from the link's current connections.</summary>
    void OnRelease(PeerIdentity peer, PeerRelease release)
    {
    }

    /// <summary>The local state of the topology register for peers, or null for none. It may change whenever <see cref="OwnChanged"/> is raised.</summary>
    RegisterState? Register => null;

    /// <summary>Called with a peer's state of the topology register from the link's current connections.</summary>
    void OnRegister(PeerIdentity peer, RegisterState register)
    {
    }

    /// <summary>Returns the reason why only hellos and histories may be exchanged with a peer so far, although both sides hold the store.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="hasSpoken">Whether the peer has sent payloads over the current connections, which shows that it found no obstacle.</param>
    /// <returns>Null if payloads may be exchanged.</returns>
    string? FindObstacle(PeerIdentity peer, bool hasSpoken) => null;

    /// <summary>Called when the connections to a peer are gone. Its last reports may no longer be valid.</summary>
    void OnLost(DatacenterId peer);
}
