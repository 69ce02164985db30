using System.Collections.Immutable;
using OrleansStore.Files.Blocks;
using OrleansStore.Storage.Space;

namespace OrleansStore.Files.Transfer;

/// <summary>Explains why a block did not get enough copies.</summary>
internal static class WriteFailure
{
    /// <summary>Returns <see cref="ErrorCode.DiskFull"/> if free space alone would have let the write succeed, and otherwise a transient error.</summary>
    public static StoreException Describe(TransferContext context, WritePolicy policy, ImmutableArray<CopyAttempts.Attempt> attempts, BlockShape block)
    {
        List<string> reasons = [];
        List<DatacenterId> usableWithSpace = [];
        var isAnyFull = false;
        foreach (var datacenter in policy.Witness == DatacenterId.None ? policy.Datacenters : policy.Datacenters.Add(policy.Witness))
        {
            var name = context.Environment.NameOf(datacenter);
            var disks = context.Directory.Routes.Select(static route => route.Report).Where(disk => disk.Datacenter == datacenter).ToList();
            reasons.AddRange(disks.Count == 0 ? [$"No disk of {name} can be reached."] : []);
            foreach (var disk in disks)
            {
                var failure = attempts.LastOrDefault(each => each.Disk.Id == disk.Id)?.Failure;
                var isFull = failure?.Code == ErrorCode.DiskFull || disk.LacksInodes || disk.FreeBytes < block.MaxEncodedBytes;
                var reason = failure is not null ? $"Disk {disk.Id} of {name} failed: {failure.Message}"
                    : disk.LacksInodes ? $"Disk {disk.Id} of {name} has no free inodes above its reserve."
                    : isFull ? $"Disk {disk.Id} of {name} has {ByteText.Of(disk.FreeBytes)} free above its reserve."
                    : disk.IsDuplicate ? $"Disk {disk.Id} of {name} exists twice."
                    : !disk.AcceptsCopies ? $"Disk {disk.Id} of {name} is being drained or has failed."
                    : attempts.Any(each => each.Disk.Id == disk.Id && each.IsPending) ? $"Disk {disk.Id} of {name} has not finished its copy."
                    : null;
                isAnyFull |= isFull;
                reasons.AddRange(reason is null ? [] : [reason]);
                usableWithSpace.AddRange(isFull || reason is null ? [datacenter] : []);
            }
        }

        var isDiskFull = isAnyFull && policy.IsMetBy(usableWithSpace);
        var need = policy.RequiredDatacenters > 1 ? $"a disk in {policy.RequiredDatacenters} datacenters" : $"{policy.RequiredCopies} disk(s)";
        var advice = isDiskFull ? "Delete files or add a disk." : "Try again, or check `ostore disk list`.";
        return new StoreException(
            isDiskFull ? ErrorCode.DiskFull : ErrorCode.Unavailable,
            string.Join(' ', [$"A block of {ByteText.Of(block.Length)} could not be stored, because it needs {need}.", .. reasons.Take(8), advice]),
            isTransient: true);
    }
}
