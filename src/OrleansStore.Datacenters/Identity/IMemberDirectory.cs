using System.Collections.Immutable;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// The incarnation of each datacenter's folder, as far as this process knows. A bucket's log defines its voters. This directory tells the bucket which replica
/// to add next, and which to ignore from now on. Safe to use from any thread.
/// </summary>
public interface IMemberDirectory
{
    /// <summary>The members by ascending datacenter, this one included; empty before the store is formed.</summary>
    ImmutableArray<MemberIncarnation> Members { get; }

    /// <summary>The founders by ascending datacenter: the first voters of every bucket, the same in every datacenter. Empty before the store is
    /// formed.</summary>
    ImmutableArray<Founder> Founders { get; }

    /// <summary>
    /// The lowest feature level that a program must support to run any datacenter of the store (see <see cref="Buckets.StateMachine.FeatureLevels"/>). It never
    /// decreases. No event is raised when it increases, so callers read it when they need it.
    /// </summary>
    /// <remarks>A directory that does not know the level returns the lowest one, so that no newer format is written.</remarks>
    ushort FeatureFloor => Buckets.StateMachine.FeatureLevels.Oldest;

    /// <summary>Raised, on the links' scheduler, after <see cref="Members"/> has changed; the change is durable.</summary>
    event EventHandler? MembersChanged;
}
