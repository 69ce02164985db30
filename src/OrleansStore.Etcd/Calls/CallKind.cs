namespace OrleansStore.Etcd.Calls;

/// <summary>How the front admits a call.</summary>
internal enum CallKind
{
    /// <summary>It ends within its timeout, and counts against the limit on concurrent requests.</summary>
    Short = 1,

    /// <summary>It is a stream, or waits for other clients. It ends when the server stops.</summary>
    Long = 2,

    /// <summary>Clients make it before they log in. Every caller is admitted with a small request, and the keyspace is not opened.</summary>
    Public = 3,
}
