using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.StateMachine;

/// <content>The replicated settings of the bucket: its policy, and which replicas may lack its records.</content>
public sealed partial class BucketState
{
    // The default limits allow about one event per this many bytes of history. A policy with more bytes keeps that ratio.
    private const int HistoryBytesPerEvent = 400;

    private static readonly TimeSpan SparedHistoryAge = TimeSpan.FromSeconds(5);

    /// <summary>The policy of the keyspace, as of the last command.</summary>
    public BucketPolicy Policy { get; private set; }

    /// <summary>The replicas that may lack the records.</summary>
    public StatelessMembers Stateless { get; private set; } = StatelessMembers.None;

    /// <summary>Whether this is a log-only state, which keeps only its settings and ignores all other commands. It must not answer requests.</summary>
    public bool IsHollow { get; internal set; }

    private TimeSpan MaxHistoryAge => Policy.HistoryAge > TimeSpan.Zero ? Policy.HistoryAge : StoreLimits.MaxHistoryAge;

    private int MaxHistoryEvents => (int)Math.Clamp(Policy.HistoryBytes / HistoryBytesPerEvent, Limits.MaxHistoryEvents, int.MaxValue);

    // In a keyspace that sets the size of its history, the changes of the last seconds may exceed that size by this factor. A large revision then does not
    // push itself out before retries, paged reads and new watches have used it.
    private int HistoryOverdraft => Policy.HistoryBytes > 0 && FeatureLevel >= FeatureLevels.Restore ? 4 : 1;

    private int HardMaxHistoryEvents => (int)Math.Min((long)HistoryOverdraft * MaxHistoryEvents, int.MaxValue);

    private long HardMaxHistoryBytes => HistoryOverdraft * MaxHistoryBytes;

    /// <summary>A state with the same settings and nothing else.</summary>
    internal BucketState ToLogOnly() => new(Limits) { FeatureLevel = FeatureLevel, Policy = Policy, Stateless = Stateless, IsHollow = true };

    /// <summary>Applies a command that changes a setting, and ignores every other one.</summary>
    internal void ApplySetting(BucketCommand command)
    {
        switch (command)
        {
            case RaiseFeatureLevelCommand raise:
                FeatureLevel = Math.Max(FeatureLevel, raise.Level);
                break;
            case SetPolicyCommand { Policy: var policy } when policy.Epoch > Policy.Epoch:
                Policy = new BucketPolicy(policy.Epoch, policy.DefaultTimeToLive, policy.HistoryAge, policy.HistoryBytes);
                break;
            case SetLogOnlyReplicasCommand { Members: var (witness, held, unfilled) }:
                var members = new StatelessMembers(witness, held, unfilled);
                Stateless = members.IsEmpty ? StatelessMembers.None : members;
                break;
        }
    }

    // The default time to live does not apply to leased records, which end with their lease, to the records of the store or its fronts, or to file contents.
    private Expiry ExpiryOf(Operation put) =>
        put.Expiry.IsPermanent && FeatureLevel >= FeatureLevels.Restore ? Expiry.Never
        : Policy.DefaultTimeToLive > TimeSpan.Zero && put is { Expiry.Kind: ExpiryKind.Never, Owner: null } && put.Key.Namespace != NamespaceId.System
            && put.Key.Namespace != NamespaceId.Contents && (put.Key.Namespace != NamespaceId.Fronts || FeatureLevel < FeatureLevels.Restore)
            ? Expiry.After(Policy.DefaultTimeToLive)
            : put.Expiry;
}
