namespace OrleansStore.Service.Silos;

internal enum SiloChangeKind
{
    Drain = 1,
    Resume = 2,

    /// <summary>Removes a silo that is draining or lost, once nothing depends on it.</summary>
    Remove = 3,

    /// <summary>Declares that an unreachable silo will never return.</summary>
    Lost = 4,
}
