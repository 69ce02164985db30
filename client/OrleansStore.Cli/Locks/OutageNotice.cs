using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Locks;

/// <summary>Reports an outage once and not for every retry, so that a command that keeps waiting is never silent about the reason.</summary>
internal sealed class OutageNotice(CliSession session)
{
    private bool _isReported;

    public void Begin(StoreException error)
    {
        if (!_isReported)
        {
            _isReported = true;
            session.Notify($"ostore: The store at {string.Join(',', session.Endpoints)} is unavailable. Retrying until it is back. {error.Message}");
        }
    }

    public void End()
    {
        if (_isReported)
        {
            _isReported = false;
            session.Notify("ostore: The store is available again.");
        }
    }
}
