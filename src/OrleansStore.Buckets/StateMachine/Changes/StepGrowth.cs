namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>The net growth of a bucket that one step causes, in records and bytes.</summary>
/// <param name="Records">The number of new records.</param>
/// <param name="Bytes">The bytes of keys and values.</param>
/// <param name="FileBytes">The sizes of files and their old versions.</param>
internal readonly record struct StepGrowth(int Records, long Bytes, long FileBytes)
{
    public bool IsPositive => Records > 0 || Bytes > 0;
}
