namespace OrleansStore.Client;

/// <summary>A health check of a service instance.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Kind"><c>ttl</c>, <c>http</c>, <c>tcp</c>, <c>maintenance</c> or <c>external</c>.</param>
/// <param name="Status">Its last result.</param>
/// <param name="Output">Describes the result, or gives the reason for maintenance.</param>
public sealed record ServiceCheckInfo(string Id, string Kind, ServiceHealth Status, string Output);
