using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Snapshots;

/// <summary>The one encoding of a bucket's replicated state. Equal states have equal bytes, and no bytes can be read in two ways.</summary>
/// <remarks>
/// <code>
/// little-endian
/// magic "OSBS" 4 | format version 2 (1; 2 with settings; 3 with settings and log-only) | feature level 2
/// limits 68 (BucketLimits) | applied time 8 | revision 8 | compacted revision 8 | keys forgotten through 8
/// settings         from format version 2 on: count 8 (= 2) | policy, then stateless members: length 4 | the command that sets it, with stamp 0 (CommandCodec)
/// records          count 8 | per record, by namespace and key:     length 4 | packed record (PackedRecord)
/// sessions         count 8 | per session, by id:                   length 4 | session (SessionItem)
/// session results  count 8 | per result, by session and sequence:  length 4 | result (SessionResultItem)
/// keys             count 8 | per idempotency key, by text:         length 4 | key (KeyItem)
/// parts            from feature level 2 on: count 8 | per attempt at a transaction over several buckets, by time: length 4 | attempt (PartItem)
/// history          count 8 | per event, oldest first:              length 4 | kind 1 | applied time 8 | packed record; the length counts the record alone
///                  from feature level 2 on                         length 4 | kind 1 | applied time 8 | previous record length 4, 0 for none
///                                                                  | both packed records
/// XXH64 8, seed 0, of all bytes before it
/// </code>
/// Derived data, such as time indexes and byte counts, is not encoded. Neither is the log index, which is in the snapshot's metadata. States are comparable at
/// equal applied indexes.
/// </remarks>
internal static class StateFormat
{
    public const uint Magic = 0x5342_534F;
    public const ushort Version = 1;
    public const ushort SettingsVersion = 2;
    public const ushort LogOnlyVersion = 3;
    public const int SettingCount = 2;
    public const int HeaderBytes = 8 + StateMachine.BucketLimits.EncodedBytes + (4 * sizeof(ulong));
    public const int CountBytes = sizeof(ulong);
    public const int ItemHeaderBytes = sizeof(uint);
    public const int EventHeaderBytes = sizeof(uint) + 1 + sizeof(long);

    /// <summary>The lowest format version that can hold a state.</summary>
    public static ushort VersionOf(BucketView view) =>
        view.IsHollow ? LogOnlyVersion : view.Policy != default || !view.Stateless.IsEmpty ? SettingsVersion : Version;

    /// <summary>Returns the section that follows the given one.</summary>
    public static StateSection Next(StateSection section, ushort featureLevel) =>
        section == StateSection.Keys && featureLevel < StateMachine.FeatureLevels.Coordination ? StateSection.History : section + 1;

    /// <summary>Returns the size of the header that precedes the records of an event.</summary>
    public static int EventHeaderBytesAt(ushort featureLevel) =>
        EventHeaderBytes + (featureLevel >= StateMachine.FeatureLevels.Coordination ? sizeof(uint) : 0);
}
