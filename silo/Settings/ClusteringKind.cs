namespace OrleansStore.Silo.Settings;

/// <summary>How the silos of one datacenter find each other.</summary>
internal enum ClusteringKind
{
    /// <summary>The silos keep the membership table in memory.</summary>
    Localhost = 1,

    /// <summary>The silos use Orleans' clustering tables in the PostgreSQL database of the datacenter.</summary>
    Postgres = 2,
}
