namespace OrleansStore;

/// <summary>What the key of an operation or a guard stands for. A router translates the roles into steps on records, so buckets ignore them.</summary>
/// <remarks>The values from <see cref="Document"/> to <see cref="Job"/> are part of the messages of grains.</remarks>
internal enum StepRole : byte
{
    /// <summary>The record with that key.</summary>
    Record = 0,

    /// <summary>The document whose id has that escaped key, wherever it is stored.</summary>
    Document = 1,

    /// <summary>As <see cref="Document"/>, for a put whose value is a JSON Merge Patch.</summary>
    Patch = 2,

    /// <summary>For a put: a step on the queue of the key, which the value describes. For a guard: the waiting job that has reserved the key.</summary>
    Job = 3,

    /// <summary>A record that a router has chosen for a step that it has authorized. No message can have this role.</summary>
    Planned = 4,

    /// <summary>The record of a new job with an id, which a caller puts itself. A router reserves the id. No message can have this role.</summary>
    NamedJob = 5,
}
