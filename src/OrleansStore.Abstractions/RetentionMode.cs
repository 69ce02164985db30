namespace OrleansStore;

/// <summary>Decides who can delete a version of a file before its retention ends. The numbers are stored.</summary>
public enum RetentionMode : byte
{
    /// <summary>Every writer can, because there is no retention.</summary>
    None = 0,

    /// <summary>Only an operator can.</summary>
    Governance = 1,

    /// <summary>No user can.</summary>
    Compliance = 2,
}
