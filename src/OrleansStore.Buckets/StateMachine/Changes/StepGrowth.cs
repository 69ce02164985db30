namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>What a step adds to the records of a bucket, less what it replaces.</summary>
/// <param name="Records">The number of new records.</param>
/// <param name="Bytes">The bytes of keys and values.</param>
/// <param name="FileBytes">The sizes of files and their old versions.</param>
internal readonly record struct StepGrowth(int Records, long Bytes, long FileBytes)
{
    public bool IsPositive => Records > 0 || Bytes > 0;
}
