namespace OrleansStore.Silo.Settings;

/// <summary>How the silos of one datacenter find each other.</summary>
internal enum ClusteringKind
{
    /// <summary>The datacenter has a single silo.</summary>
    Localhost = 1,

    /// <summary>The silos use Orleans' clustering tables in the PostgreSQL database of the datacenter.</summary>
    Postgres = 2,
}
