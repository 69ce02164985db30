namespace OrleansStore.Service.Replicas.Membership;

/// <summary>Limits how many of the buckets that this process leads are copied to new datacenters at a time. Safe for concurrent use.</summary>
internal sealed class CopySlots(int capacity)
{
    private int _taken;

    public bool TryTake()
    {
        if (Interlocked.Increment(ref _taken) <= capacity)
        {
            return true;
        }

        Release();
        return false;
    }

    public void Release() => Interlocked.Decrement(ref _taken);
}
