using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Bodies;

/// <summary>A request body, or the reason why it was refused.</summary>
/// <param name="Bytes">The body; empty if there is a problem.</param>
/// <param name="Problem">The problem, or null if there is none.</param>
internal readonly record struct BodyResult(byte[] Bytes, Problem? Problem);
