using Microsoft.Extensions.Logging;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Performs the decisions of the <see cref="FormationDecider"/> until the data directory has founded or joined a store.</summary>
internal sealed class Bootstrapper(
    FormationState state,
    PeerReports peers,
    PlaintextGuard plaintext,
    TopologyRegister register,
    DataDirectorySetup setup,
    ProgramRelease program,
    IRandomSource random,
    TimeProvider time,
    ILogger logger)
{
    private bool _isWaitLogged;
    private int? _bucketsOfStore;

    /// <summary>Whether the settings name no bucket count, and no store has decided on one.</summary>
    private bool AcceptsAnyBuckets => !state.Record.IsTopologyOfStore && state.IsFirstTopology && state.Topology.DefaultGrows;

    /// <summary>Notes the fixed bucket count of a peer's store. The link is refused until the next step has adopted that count.</summary>
    /// <returns>Whether that step is due.</returns>
    public bool NoteBuckets(PeerIdentity peer)
    {
        var isDue = AcceptsAnyBuckets && peer.HoldsStore && BucketCount.TryCreate(peer.BucketCount, out _);
        _bucketsOfStore = isDue ? peer.BucketCount : _bucketsOfStore;
        return isDue;
    }

    /// <returns>Whether a step was taken, in which case more steps may follow.</returns>
    public async ValueTask<bool> StepAsync()
    {
        if (_bucketsOfStore is { } count && AcceptsAnyBuckets)
        {
            var (datacenters, goal) = (state.Topology.Datacenters, state.Topology.Goal);
            var draft = new TopologyDraft { Datacenters = datacenters, ReplicationFactor = goal.ReplicationFactor, PrimaryDatacenter = goal.PrimaryDatacenter };
            await state.SaveAsync(state.Record with { Topology = Topology.Create(draft with { BucketCount = count }) });
            state.PublishTopology();
            state.NotifyPeers();
            return true;
        }

        var decision = Decide();
        if (decision.Kind == FormationStep.Wait)
        {
            ReportWait(decision.Reason);
            return false;
        }

        if (decision.Kind == FormationStep.Join && JoinedTopology.Find(state.Topology, state.Own.Datacenter, register.ReceivedStates) is { } withAccessMode)
        {
            await state.SaveAsync(state.Record with { Topology = withAccessMode });
            state.PublishTopology();
            return true;
        }

        var storeId = decision.Kind == FormationStep.Propose ? RandomIds.DrawStoreId(random) : decision.StoreId;
        var next = RecordAfter(decision, storeId);
        await state.SaveAsync(next);
        await setup.RunAsync();
        state.IsNew = next.Phase != FormationPhase.Promised;
        logger.LogStep(decision.Kind == FormationStep.Join ? LogLevel.Information : LogLevel.Debug, state.Own.Name, decision.Kind, storeId);
        state.PublishIdentity();
        return true;
    }

    private FormationDecision Decide()
    {
        var decision = FormationDecider.Decide(state.Own, state.PeerNames, peers.Identities);
        return decision.Kind switch
        {
            // A changed topology belongs to an existing store, so an empty folder with that topology must join instead of founding a store.
            FormationStep.Propose or FormationStep.Promise when !state.IsFirstTopology =>
                FormationDecision.Wait("no datacenter that holds the store has been reached yet"),
            FormationStep.Join when JoinedTopology.IsAwaited(state.Topology, peers.Identities.Values, register.ReceivedStates.Count()) =>
                FormationDecision.Wait("no datacenter that holds the store has sent its current topology yet"),
            FormationStep.Form when plaintext.AwaitsReport => FormationDecision.Wait("a datacenter has not reported its release yet"),
            _ => decision,
        };
    }

    private void ReportWait(string reason)
    {
        if (state.WaitsFor != reason)
        {
            // Only the first reason, which names the missing peers, is logged at Information level. Later reasons are intermediate steps.
            logger.LogWaits(_isWaitLogged ? LogLevel.Debug : LogLevel.Information, state.Own.Name, reason);
            (state.WaitsFor, _isWaitLogged) = (reason, true);
        }
    }

    private FormationRecord RecordAfter(FormationDecision decision, StoreId storeId)
    {
        var phase = decision.Kind switch
        {
            FormationStep.Form => FormationPhase.Member,
            FormationStep.Join => FormationPhase.Joining,
            _ => FormationPhase.Promised,
        };
        var holdsStore = phase != FormationPhase.Promised;
        return state.Record with
        {
            Phase = phase,
            StoreId = storeId,
            Founders = decision.Founders,
            Known = holdsStore ? KnownIncarnations.FirstKnown(decision.Founders, state.Own) : [],

            // No older release has ever used this data, so there is no rollback period to wait for.
            Upgrade = holdsStore ? ScheduledUpgrade.WithoutWait(program.Supported, time.GetUtcNow()) : ScheduledUpgrade.None,
            MinimumLevels = state.Record.MinimumLevels.RaiseToOldest(),
        };
    }
}
