namespace OrleansStore.Archive.Targets;

/// <summary>The target has answered that it will not serve a call, for example for lack of a permission. Repeating the call is useless.</summary>
internal sealed class TargetRefusedException(string message, Exception? cause = null) : IOException(message, cause);
