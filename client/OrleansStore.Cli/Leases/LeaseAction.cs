namespace OrleansStore.Cli.Leases;

/// <summary>What <c>ostore lease</c> does.</summary>
internal enum LeaseAction
{
    Grant = 1,
    KeepAlive = 2,
    Show = 3,
    Revoke = 4,
    List = 5,
}
