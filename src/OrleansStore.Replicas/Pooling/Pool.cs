namespace OrleansStore.Service.Pooling;

/// <summary>Keeps the small objects that every request needs, for reuse by the whole process. Safe for concurrent use.</summary>
/// <remarks>It is static because an async method builder takes no arguments. A returned object holds no data, so no result depends on the pool.</remarks>
internal static class Pool<T>
    where T : class, new()
{
    // With more requests in flight than this, the rest are left to the garbage collector.
    private const int Capacity = 1024;

    private static readonly Lock Gate = new();
    private static readonly Stack<T> Free = Trimmer.Start();

    // How many of the free objects have not been needed since the last full collection.
    private static int _unused;

    public static T Rent()
    {
        lock (Gate)
        {
            _unused = Math.Min(_unused, Free.Count - 1);
            return Free.TryPop(out var item) ? item : new T();
        }
    }

    /// <summary>Takes back an object that has been cleared, and that its owner will not use again.</summary>
    public static void Return(T item)
    {
        lock (Gate)
        {
            if (Free.Count < Capacity)
            {
                Free.Push(item);
            }
        }
    }

    /// <summary>Drops what a burst of requests has left in the pool. The finalizer of an old object runs after each full collection.</summary>
    private sealed class Trimmer
    {
        ~Trimmer()
        {
            lock (Gate)
            {
                for (; _unused > 0; _unused--)
                {
                    Free.Pop();
                }

                _unused = Free.Count;
            }

            GC.ReRegisterForFinalize(this);
        }

        public static Stack<T> Start()
        {
            _ = new Trimmer();
            return new();
        }
    }
}
