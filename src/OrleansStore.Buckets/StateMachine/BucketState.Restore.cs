using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine;

/// <content>
/// Builds a state from a snapshot. The decoder has validated each item and the order of the items. This code validates the relations between them.
/// </content>
public sealed partial class BucketState
{
    // While a state is built: the record after the last change of each key in the history.
    private Dictionary<StoreKey, PackedRecord> _restored = [];

    internal static BucketState BeginRestore(BucketLimits limits, ushort featureLevel, WallTime appliedTime, Revision revision) => new(limits)
    {
        FeatureLevel = featureLevel,
        AppliedTime = appliedTime,
        Revision = revision,
    };

    internal void RestoreHorizons(Revision compacted, WallTime keysForgottenThrough)
    {
        Require(Revision.Value <= long.MaxValue, "the revision is too large to be incremented");
        Require(compacted <= Revision, "the compacted revision is above the revision");
        Require(keysForgottenThrough <= AppliedTime, "the time up to which idempotency keys were forgotten is in the future");
        _history.RestoreCompacted(compacted);
        _keys.RestoreForgottenThrough(keysForgottenThrough);
    }

    internal void RestoreRecord(PackedRecord record)
    {
        Require(!record.IsTombstone, "the records contain a tombstone");
        Require(record.ModifyRevision <= Revision, "a record is newer than the revision");

        // An ordered transaction can put a record and release it from its lease in one revision.
        Require(record.Version <= record.ModifyRevision.Value || FeatureLevel >= FeatureLevels.Restore, "the version of a record is above its revision");
        _records.Put(record);
    }

    internal void RestoreSession(SessionItem session)
    {
        Require(session.Id.Created.IsStorable && session.Id.Created > WallTime.Zero, "a session has no creation time");
        Require(session.LastUse <= AppliedTime, "a session was used in the future");
        Require(_sessions.Count < Limits.MaxSessions, "there are more sessions than allowed");
        _sessions.Restore(session);
    }

    internal void RestoreSessionResult(SessionResultItem result, Revision answered)
    {
        Require(answered <= Revision, "an answer is newer than the revision");
        Require(_sessions.ResultCount < Limits.MaxSessionResults, "there are more answers than allowed");
        Require(_sessions.TryRestore(result), "an answer does not belong to any session");
    }

    internal void RestoreKey(KeyItem key, Revision answered)
    {
        Require(answered <= Revision, "an answer is newer than the revision");
        Require(key.RememberedAt <= AppliedTime, "a key was remembered in the future");
        Require(_keys.Count < Limits.MaxKeys, "there are more idempotency keys than allowed");
        _keys.Restore(key);
    }

    internal void RestorePart(PartItem item, PreparedPart? prepared)
    {
        Require(_parts.Count < 2 * PartTable.MaxParts, "there are more attempts at transactions than allowed");
        _parts.Restore(item, prepared);
        ReserveAnswers();
    }

    /// <summary>Adds the next event. If its record equals the live one, the two share their bytes.</summary>
    internal void RestoreEvent(ChangeEvent change, Revision previous)
    {
        var isAdvance = FeatureLevel >= FeatureLevels.Restore && change.Revision > previous && RevisionAdvance.IsAdvance(change.StoreKey);
        Require(isAdvance || change.Revision == previous.Next || (change.Revision == previous && _history.Count > 0), "the history has a gap");
        Require(change.Revision <= Revision, "an event is newer than the revision");
        Require(change.Time <= AppliedTime, "an event lies in the future");
        Require(change.Record.IsTombstone == (change.Kind != ChangeKind.Put), "an event does not match its record");

        // A system record can change more than once in a revision. For example, the mark of the last outbox message does when two leases end together.
        Require(
            !change.Previous.IsValid || (!change.Previous.IsTombstone && change.Previous.ModifyRevision <= change.Revision
                && ByKey.Of(change.Previous.Item).SequenceEqual(ByKey.Of(change.Record.Item))
                && (change.Kind != ChangeKind.Put || change.Record.Version == change.Previous.Version + 1)),
            "an event does not match the previous record");
        if (_records.Find(ByKey.Of(change.Record.Item)) is { } live && live.ModifyRevision == change.Revision)
        {
            // Within a revision the same key may first have expired.
            change = live == change.Record ? change with { Record = live } : change;
        }

        // The record before a change is mostly the one after an earlier change.
        if (change.Previous.IsValid && _restored.TryGetValue(change.StoreKey, out var earlier) && earlier == change.Previous)
        {
            change = change with { Previous = earlier };
        }

        _restored[change.StoreKey] = change.Record;
        _history.Append(change);
    }

    internal void EndRestore(Revision lastEvent)
    {
        _restored = [];
        Require(lastEvent == Revision, "the history does not reach the revision");
        Require(_history.Count <= HardMaxHistoryEvents && _history.Bytes <= HardMaxHistoryBytes, "the history is longer than allowed");
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new CorruptionException($"The state is inconsistent: {otherwise}.");
        }
    }
}
