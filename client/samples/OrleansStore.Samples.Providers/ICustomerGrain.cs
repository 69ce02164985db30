namespace OrleansStore.Samples.Providers;

/// <summary>A customer of a shop.</summary>
[Alias("sample.customer")]
public interface ICustomerGrain : IGrainWithStringKey
{
    /// <summary>Counts a visit and returns the number of visits. The count starts again after 30 days without one.</summary>
    [Alias("visit")]
    Task<int> VisitAsync();
}
