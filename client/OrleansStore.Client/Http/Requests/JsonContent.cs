namespace OrleansStore.Client.Http.Requests;

/// <summary>JSON bodies out of pooled buffers.</summary>
internal static class JsonContent
{
    /// <summary>Creates the body of one attempt. The caller keeps ownership of the buffer.</summary>
    public static RequestBody Of(PooledBuffer buffer) => new(buffer.Memory, "application/json");

    /// <summary>Returns a buffer to the pool. If an abandoned attempt may still read from it, it is left to the garbage collector.</summary>
    public static void Release(PooledBuffer buffer, bool mayBeInUse)
    {
        if (!mayBeInUse)
        {
            buffer.Dispose();
        }
    }
}
