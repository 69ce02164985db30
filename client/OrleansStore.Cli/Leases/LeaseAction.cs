namespace OrleansStore.Cli.Leases;

/// <summary>The actions of <c>ostore lease</c>.</summary>
internal enum LeaseAction
{
    Grant = 1,
    KeepAlive = 2,
    Show = 3,
    Revoke = 4,
    List = 5,
}
