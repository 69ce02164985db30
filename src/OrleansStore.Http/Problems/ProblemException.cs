using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Http.Problems;

/// <summary>Ends a request with invalid input before it reaches the store. The facade answers with the problem.</summary>
[SuppressMessage("Design", "CA1032:Implement standard exception constructors", Justification = "It is internal, and always needs a problem.")]
internal sealed class ProblemException(Problem problem) : Exception(problem.Detail)
{
    public Problem Problem => problem;

    public static ProblemException BadRequest(string detail) => new(Problem.BadRequest(detail));

    /// <summary>Throws if a check has returned a problem.</summary>
    public static void ThrowIfAny(Problem? problem)
    {
        if (problem is not null)
        {
            throw new ProblemException(problem);
        }
    }
}
