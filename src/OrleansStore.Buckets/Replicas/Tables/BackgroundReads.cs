using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>Hands reads of tables to the driver, and counts those that have not been completed.</summary>
internal sealed class BackgroundReads(ReplicaEffects effects)
{
    public int Count { get; private set; }

    /// <param name="state">A state with tables.</param>
    /// <param name="run">See <see cref="TableRead.Run"/>.</param>
    /// <param name="complete">See <see cref="TableRead.Complete"/>.</param>
    public void Start(BucketState state, Action run, Action complete)
    {
        Count++;
        effects.TableReads.Add(new TableRead(state.Tables.Pin()!, run, () =>
        {
            Count--;
            complete();
        }));
    }
}
