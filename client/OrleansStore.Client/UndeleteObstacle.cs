namespace OrleansStore.Client;

/// <summary>Why a deleted record was not restored.</summary>
public enum UndeleteObstacle
{
    /// <summary>Another record has been put under its key.</summary>
    Replaced = 1,

    /// <summary>Its time to live has passed.</summary>
    Expired = 2,

    /// <summary>Its lease has ended.</summary>
    LeaseEnded = 3,
}
