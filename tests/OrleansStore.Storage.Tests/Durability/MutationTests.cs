using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Durability;

/// <summary>Files that hold anything at all: the folder says that they are damaged, or gives back what was written. It never serves something else, and never
/// throws what nobody expects.</summary>
public sealed class MutationTests
{
    [Fact, Trait("Category", "Property")]
    public void Folder_IsCalledDamagedOrHoldsWhatWasWritten_WhateverItsFilesAreChangedInto()
    {
        var pristine = SmallFolder.Build(isClosed: true, isSealed: true, batches: 40);
        var (content, _) = SmallFolder.ReadAll(pristine.Clone());
        var damaged = 0;
        for (var seed = 1UL; seed <= 3_000; seed++)
        {
            var disk = pristine.Clone();
            var random = new Prng(seed);
            var changes = Enumerable.Range(0, 1 + random.Next(3)).Select(_ => Mutate(disk, random)).ToArray();
            try
            {
                var (found, _) = SmallFolder.ReadAll(disk);
                Assert.True(content == found, $"seed {seed}: {string.Join(", ", changes)} changed what is read");
            }
            catch (Exception refused) when (refused is CorruptionException or StoreException)
            {
                damaged++;
            }
            catch (Exception reason) when (reason is not Xunit.Sdk.XunitException)
            {
                Assert.Fail($"seed {seed}: {string.Join(", ", changes)}: {reason}");
            }
        }

        Assert.InRange(damaged, 2_000, 3_000);
    }

    /// <summary>Changes a file of the folder.</summary>
    /// <returns>How.</returns>
    private static string Mutate(MemoryDisk disk, Prng random)
    {
        var files = disk.Files().Where(file => file.Bytes > 0).ToArray();
        var (path, _) = files[random.Next(files.Length)];
        var content = disk.Content(path);
        var offset = random.Next(content.Length);
        var count = Math.Min(content.Length - offset, 1 << random.Next(10));
        var part = content.AsSpan(offset, count);
        var kind = random.Next(7);
        switch (kind)
        {
            case 0:
                random.NextBytes(count).CopyTo(part);
                break;
            case 1:
                part.Clear();
                break;
            case 2:
                part.Fill(0xFF);
                break;
            case 3:
                // What stands elsewhere in the same folder has good checksums.
                var other = disk.Content(files[random.Next(files.Length)].Path);
                var from = random.Next(other.Length);
                other.AsSpan(from, Math.Min(count, other.Length - from)).CopyTo(part);
                break;
            case 4:
                content = content[..offset];
                break;
            case 5:
                content = [.. content, .. random.NextBytes(count)];
                break;
            default:
                content = [.. content.AsSpan(0, offset), .. random.NextBytes(1 + random.Next(8)), .. content.AsSpan(offset)];
                break;
        }

        disk.Put(path, content);
        return $"change {kind} of {count} bytes at {offset} of {path}";
    }
}
