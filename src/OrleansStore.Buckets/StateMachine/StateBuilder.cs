using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Prepared;

namespace OrleansStore.Buckets.StateMachine;

/// <summary>Builds a state from the items of a snapshot.</summary>
/// <remarks>The decoder validates each item and their order. This class validates the relations between them.</remarks>
internal sealed class StateBuilder
{
    private readonly StateParts _state;

    // The record after the last change of each key in the history.
    private readonly Dictionary<StoreKey, PackedRecord> _latest = [];

    // The flushed events of the last revision, which can be larger than memory.
    private RevisionSummary _begun;

    public StateBuilder(BucketLimits limits, ushort featureLevel, WallTime appliedTime, Revision revision, bool isLogOnly)
    {
        var settings = new BucketSettings(limits, featureLevel) { IsLogOnly = isLogOnly };
        _state = new StateParts(settings, new ChangeJournal(settings, appliedTime, revision));
    }

    public ushort FeatureLevel => _state.Settings.FeatureLevel;

    private BucketLimits Limits => _state.Settings.Limits;

    private long CountFactor => _state.Settings.Policy.CountFactor;

    private WallTime AppliedTime => _state.Journal.Time;

    private Revision Revision => _state.Journal.Revision;

    private HistoryLog History => _state.Journal.History;

    public void SetHorizons(Revision compacted, WallTime keysForgottenThrough)
    {
        Require(Revision.Value <= long.MaxValue, "the revision is too large to be incremented");
        Require(compacted <= Revision, "the compacted revision is above the revision");
        Require(keysForgottenThrough <= AppliedTime, "the time up to which idempotency keys were forgotten is in the future");
        History.RestoreCompacted(compacted);
        _state.Keys.RestoreForgottenThrough(keysForgottenThrough);
    }

    public void AddSetting(BucketCommand command) => _state.Settings.Apply(command);

    public void AddRecord(PackedRecord record)
    {
        Require(!record.IsTombstone, "the records contain a tombstone");
        Require(record.ModifyRevision <= Revision || IndexWorkRecord.IsDerived(record), "a record is newer than the revision");

        // An ordered transaction can put a record and release it from its lease in one revision.
        Require(record.Version <= record.ModifyRevision.Value || FeatureLevel >= FeatureLevels.Restore, "the version of a record is above its revision");
        _state.Records.Put(record);
    }

    public void AddSession(SessionItem session)
    {
        Require(session.Id.Created.IsStorable && session.Id.Created > WallTime.Zero, "a session has no creation time");
        Require(session.LastUse <= AppliedTime, "a session was used in the future");
        Require(_state.Sessions.Count < CountFactor * Limits.MaxSessions, "there are more sessions than allowed");
        _state.Sessions.Restore(session);
    }

    public void AddSessionResult(SessionResultItem result, Revision answered)
    {
        Require(answered <= Revision, "an answer is newer than the revision");
        Require(_state.Sessions.ResultCount < CountFactor * Limits.MaxSessionResults, "there are more answers than allowed");
        Require(_state.Sessions.TryRestore(result), "an answer does not belong to any session");
    }

    public void AddKey(KeyItem key, Revision answered)
    {
        Require(answered <= Revision, "an answer is newer than the revision");
        Require(key.RememberedAt <= AppliedTime, "a key was remembered in the future");

        // A request is admitted if one item fits, and then stores one for each of its slots.
        var itemsPerRequest = _state.Settings.RemembersSlots ? SlotSet.Count : 1;
        Require(_state.Keys.Count < itemsPerRequest * CountFactor * Limits.MaxKeys, "there are more idempotency keys than allowed");
        _state.Keys.Restore(key);
    }

    public void AddPart(PartItem item, PreparedPart? prepared)
    {
        Require(_state.Parts.Count < 2 * CountFactor * PartTable.MaxParts, "there are more attempts at transactions than allowed");
        _state.Parts.Restore(item, prepared);
        _state.Voter.ReserveAnswers();
    }

    /// <summary>Adds the next event. If its record equals the live one, the two share their bytes.</summary>
    public void AddEvent(ChangeEvent change, Revision previous)
    {
        var isAdvance = FeatureLevel >= FeatureLevels.Restore && change.Revision > previous && RevisionAdvance.IsAdvance(change.StoreKey);
        var isInherited = FeatureLevel >= FeatureLevels.Growth && change.Revision > previous
            && change.Revision <= _state.Records.Own.Lineage?.BirthOf(_state.Records.Own.Range.Number);
        Require(isAdvance || isInherited || change.Revision == previous.Next || (change.Revision == previous && History.Count > 0), "the history has a gap");
        Require(change.Revision <= Revision, "an event is newer than the revision");
        Require(change.Time <= AppliedTime, "an event lies in the future");
        Require(change.Record.IsTombstone == (change.Kind != ChangeKind.Put), "an event does not match its record");

        // A system record can change more than once in a revision. For example, the mark of the last outbox message does when two leases end together.
        Require(
            !change.Previous.IsValid || (!change.Previous.IsTombstone && change.Previous.ModifyRevision <= change.Revision
                && ByKey.Of(change.Previous.Item).SequenceEqual(ByKey.Of(change.Record.Item))
                && (change.Kind != ChangeKind.Put || change.Record.Version == change.Previous.Version + 1)),
            "an event does not match the previous record");
        if (_state.Tables.Current is null && _state.Records.Find(ByKey.Of(change.Record.Item)) is { } live && live.ModifyRevision == change.Revision)
        {
            // Within a revision the same key may first have expired.
            change = live == change.Record ? change with { Record = live } : change;
        }

        // The previous record is usually the result of an earlier event, so the two can share their bytes.
        if (change.Previous.IsValid && _latest.TryGetValue(change.StoreKey, out var earlier) && earlier == change.Previous)
        {
            change = change with { Previous = earlier };
        }

        _latest[change.StoreKey] = change.Record;
        History.Append(change);
    }

    /// <summary>Takes the items so far, and the events up to a revision, for a table. Returns null if the state must stay in memory.</summary>
    public StateFlush? BeginFlush(Revision through, bool isComplete)
    {
        if (FeatureLevel < FeatureLevels.Tables || _state.Settings.IsLogOnly)
        {
            return null;
        }

        _latest.Clear();
        var flush = new BucketState(_state).BeginFlush() with { Through = through, Begun = _begun, IsComplete = isComplete };
        _begun = isComplete ? default : flush.View.History.ListUnflushed(_begun).LastOrDefault();
        return flush;
    }

    /// <summary>Returns the state. Call this after the last event.</summary>
    public BucketState Build(Revision lastEvent)
    {
        Require(lastEvent == Revision, "the history does not reach the revision");
        Require(new HistoryRetention(_state.Settings, (int)CountFactor).Allows(History), "the history is longer than allowed");
        return new BucketState(_state);
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new CorruptionException($"The state is inconsistent: {otherwise}.");
        }
    }
}
