namespace OrleansStore.Service.Admission;

/// <summary>The load of one flow on one silo. The rates are those of the last whole second.</summary>
internal sealed record FlowStatus(string Keyspace, string User, int Running, int Waiting, int EndedPerSecond, int RefusedPerSecond);
