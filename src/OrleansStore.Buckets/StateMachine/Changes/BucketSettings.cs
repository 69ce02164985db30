using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>The replicated settings of a bucket: its limits, feature level and policy, and which replicas may lack its records.</summary>
internal sealed class BucketSettings(BucketLimits limits, ushort featureLevel = FeatureLevels.Initial)
{
    public BucketLimits Limits { get; } = limits;

    public ushort FeatureLevel { get; private set; } = featureLevel;

    public BucketPolicy Policy { get; private set; }

    /// <summary>Whether requests are remembered by the slots of their keys, so that a split divides them like the records.</summary>
    public bool RemembersSlots => FeatureLevel >= FeatureLevels.RequestSlots && Policy.SlotBits > 0;

    /// <summary>Whether writes of schemas and documents are checked and indexed.</summary>
    public bool HasIndexes => FeatureLevel >= FeatureLevels.Indexes;

    /// <summary>Whether the index entries that a command removes are limited.</summary>
    public bool BoundsWork => FeatureLevel >= FeatureLevels.BoundedWork;

    /// <summary>Whether documents follow the rules of <see cref="FeatureLevels.DocumentVersions"/>.</summary>
    public bool ChecksVersions => FeatureLevel >= FeatureLevels.DocumentVersions;

    public StatelessMembers Stateless { get; private set; } = StatelessMembers.None;

    /// <summary>Whether the state keeps only these settings, and ignores all other commands.</summary>
    public bool IsLogOnly { get; set; }

    /// <summary>Returns a copy with the settings that affect the results of commands.</summary>
    public BucketSettings Fork() => new(Limits, FeatureLevel) { Policy = Policy };

    public BucketSettings Copy() => (BucketSettings)MemberwiseClone();

    public BucketSettings ToLogOnly() => new(Limits, FeatureLevel) { Policy = Policy, Stateless = Stateless, IsLogOnly = true };

    /// <summary>Applies a command that changes a setting, and ignores every other one.</summary>
    public void Apply(BucketCommand command)
    {
        switch (command)
        {
            case RaiseFeatureLevelCommand raise:
                FeatureLevel = Math.Max(FeatureLevel, raise.Level);
                break;
            case SetPolicyCommand { Policy: var policy, Versions: var versions, SlotBits: var slotBits } when policy.Epoch > Policy.Epoch:
                Policy = new BucketPolicy(policy.Epoch, policy.DefaultTimeToLive, policy.HistoryAge, policy.HistoryBytes)
                {
                    Versions = versions,
                    SlotBits = slotBits,
                };
                break;
            case SetLogOnlyReplicasCommand { Members: var (witness, held, unfilled) }:
                var members = new StatelessMembers(witness, held, unfilled);
                Stateless = members.IsEmpty ? StatelessMembers.None : members;
                break;
        }
    }

    /// <summary>Returns the expiry of a put, with the default time to live of the keyspace applied.</summary>
    public Expiry ExpiryOf(Operation put) =>
        put.Expiry.IsPermanent && FeatureLevel >= FeatureLevels.Restore ? Expiry.Never
        : Policy.DefaultTimeToLive > TimeSpan.Zero && TakesDefaultTimeToLive(put) ? Expiry.After(Policy.DefaultTimeToLive)
        : put.Expiry;

    // The default does not apply to leased records, which end with their lease, to the records of the store or its fronts, or to file contents.
    private bool TakesDefaultTimeToLive(Operation put) =>
        put is { Expiry.Kind: ExpiryKind.Never, Owner: null } && put.Key.Namespace != NamespaceId.System && put.Key.Namespace != NamespaceId.Contents
        && (put.Key.Namespace != NamespaceId.Fronts || FeatureLevel < FeatureLevels.Restore);
}
