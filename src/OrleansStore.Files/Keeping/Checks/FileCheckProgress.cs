namespace OrleansStore.Files.Keeping.Checks;

/// <summary>Collects the findings of a check. One task adds to them, and any may read them.</summary>
internal sealed class FileCheckProgress(ulong id)
{
    private volatile FileCheckReport _report = new(id);

    public FileCheckReport Report => _report;

    public void CountFiles(int count) => _report = _report with { Files = _report.Files + count };

    public void CountBlock(bool isDegraded) =>
        _report = _report with { Blocks = _report.Blocks + 1, DegradedBlocks = _report.DegradedBlocks + (isDegraded ? 1 : 0) };

    public void Add(FileFault fault) => _report = _report with
    {
        FaultCount = _report.FaultCount + 1,
        Faults = _report.Faults.Length < FileCheckReport.MaxFaults ? _report.Faults.Add(fault) : _report.Faults,
    };

    public void Complete() => _report = _report with { IsDone = true };
}
