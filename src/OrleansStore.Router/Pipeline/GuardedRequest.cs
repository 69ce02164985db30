using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Pipeline;

/// <summary>Anything that the <see cref="AccessGate"/> authorizes: a request, a watch, or a check that a front asks for.</summary>
internal abstract class GuardedRequest
{
    /// <summary>The name of the operation in the audit log.</summary>
    public abstract string AuditName { get; }

    /// <summary>Names the limit that kept the request from being admitted. Its result has only a status.</summary>
    public string? Refusal { get; protected set; }

    /// <summary>Declares the access that the caller needs before the request is validated, because an error can reveal something. Used in mode on.</summary>
    public virtual void RequireEntry(AccessCheck access)
    {
    }

    /// <summary>Declares every access that the request needs. It may be called several times.</summary>
    public abstract void RequireAccess(AccessCheck access);
}
