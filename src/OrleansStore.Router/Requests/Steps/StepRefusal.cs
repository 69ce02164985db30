namespace OrleansStore.Service.Requests.Steps;

/// <summary>Why a planned transaction changes nothing. The values are part of <see cref="StepNote"/>.</summary>
internal enum StepRefusal : byte
{
    /// <summary>A guard of the caller has failed, and there is no second branch.</summary>
    Guard = 1,

    /// <summary>The document of a patch does not exist.</summary>
    Missing = 2,

    /// <summary>The record of a patch is not a JSON object.</summary>
    NotAnObject = 3,

    /// <summary>The result of a patch is too large.</summary>
    TooLarge = 4,

    /// <summary>The id of a new document is too long.</summary>
    LongId = 5,

    /// <summary>The attempt of a completed job is over.</summary>
    Lost = 6,

    /// <summary>The id of a job that the caller puts itself belongs to another one.</summary>
    Taken = 7,
}
