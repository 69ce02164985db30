using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Transfer;

/// <summary>Decides from which copy of a block a read takes its next frames, by what the read has found out about each. Not safe for concurrent use.</summary>
internal sealed class CopySources(TransferContext context, IEnumerable<BlockCopy> copies)
{
    private readonly Source[] _sources = [.. copies.Select(static copy => new Source(copy))];

    /// <summary>Whether each copy is known to lack a frame, so that trying again cannot help.</summary>
    public bool IsLost(int frame) => Array.TrueForAll(_sources, source => source.IsMissing || source.BadFrame == frame);

    /// <summary>Returns the best reachable copy that may have a frame intact, or null if there is none.</summary>
    public Source? Choose(int frame) => ListUsable(frame)
        .OrderBy(source => source.WasSilent || context.Pace.WasSilent(source.Copy.Disk))
        .ThenBy(static source => source.Copy.IsDamaged || source.BadFrame is not null)
        .ThenBy(source => context.Directory.Find(source.Copy.Disk)?.Local is null)
        .ThenBy(static source => source.WasSilent)
        .ThenBy(source => source.Copy.Datacenter != context.Environment.Local.Datacenter)
        .ThenBy(source => context.Directory.Find(source.Copy.Disk) is { } route ? context.Environment.Network.RoundTripTo(route.Report.Owner) : default)
        .FirstOrDefault();

    /// <summary>Returns whether it is worth leaving a copy that is silent.</summary>
    public bool HasAlternative(Source silent, int frame) => !silent.WasSilent && ListUsable(frame).Any(source => source != silent && !source.WasSilent);

    /// <summary>Describes why no copy gave a frame.</summary>
    public StoreException Describe(BlockId block, int frame)
    {
        var reasons = _sources.Select(source => $"The copy in {context.Environment.NameOf(source.Copy.Datacenter)} " + (
            source.IsMissing ? "is missing."
            : source.BadFrame == frame ? "is damaged."
            : source.Failure is { } failure ? $"could not be read: {failure}"
            : "cannot be reached."));
        var message = $"No copy of block {block} gave an intact frame {frame}. {string.Join(' ', reasons)}";
        return IsLost(frame)
            ? new StoreException(ErrorCode.FileDamaged, $"{message} Write the file again, or restore it from a backup.")
            : new StoreException(ErrorCode.Unavailable, $"{message} Try again.", isTransient: true);
    }

    private IEnumerable<Source> ListUsable(int frame) => _sources.Where(source =>
        source is { IsMissing: false, Failure: null } && source.BadFrame != frame && context.Directory.Find(source.Copy.Disk) is not null);

    /// <summary>A copy, and what the read has found out about it.</summary>
    internal sealed class Source(BlockCopy copy)
    {
        public BlockCopy Copy => copy;

        public bool IsMissing { get; set; }

        public bool WasSilent { get; set; }

        /// <summary>The latest frame that was damaged in this copy.</summary>
        public int? BadFrame { get; set; }

        /// <summary>Why the disk could not be read; null if it could.</summary>
        public string? Failure { get; set; }
    }
}
