namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>A request to etcd or Consul failed.</summary>
internal sealed class SourceException(SourceFault fault, string message, Exception? cause = null) : Exception(message, cause)
{
    public SourceFault Fault => fault;
}
