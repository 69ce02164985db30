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

    /// <summary>It is a document, and another one has taken its value in a unique index.</summary>
    DuplicateValue = 4,

    /// <summary>It is a document that does not fit its collection any more.</summary>
    InvalidDocument = 5,

    /// <summary>It belongs to a queue. Completing a job deletes its record, so the job would run again.</summary>
    BelongsToQueue = 6,
}
