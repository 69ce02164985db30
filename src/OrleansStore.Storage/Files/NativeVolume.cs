using System.Runtime.InteropServices;

namespace OrleansStore.Storage.Files;

/// <summary>Measures the properties of a volume for which .NET has no call. It adds nothing on systems other than 64-bit Linux.</summary>
internal static class NativeVolume
{
    // struct statfs has 64-bit fields in glibc and musl, except on s390x. These are f_type, f_bsize, f_bfree, f_bavail, f_files and f_ffree.
    private const int TypeField = 0;
    private const int BlockSizeField = 1;
    private const int FreeBlocksField = 3;
    private const int AvailableBlocksField = 4;
    private const int TotalField = 5;
    private const int AvailableField = 6;

    // This is well above the size of the whole struct.
    private const int Fields = 32;

    // The values of f_type.
    private const long Ext = 0xEF53;
    private const long Btrfs = 0x9123683E;
    private const long Zfs = 0x2FC12FC1;
    private const long Nfs = 0x6969;

    // EINTR.
    private const int Interrupted = 4;

    /// <exception cref="IOException">The volume does not answer.</exception>
    public static DiskSpace AddTo(DiskSpace space, string directory)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess || RuntimeInformation.ProcessArchitecture == Architecture.S390x)
        {
            return space;
        }

        var fields = new long[Fields];
        while (StatFs(directory, fields) != 0)
        {
            if (Marshal.GetLastPInvokeError() is not Interrupted and var error)
            {
                throw new IOException($"statfs of {directory} failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
            }
        }

        return space with
        {
            // A file system without a limit reports 0 or -1.
            Inodes = fields[TotalField] > 0 && fields[AvailableField] >= 0 ? new InodeSpace(fields[AvailableField], fields[TotalField]) : default,
            UnassuredFormat = fields[TypeField] switch { Btrfs => "btrfs", Zfs => "ZFS", Nfs => "NFS", _ => null },
            RootBytes = fields[TypeField] == Ext && !Environment.IsPrivilegedProcess
                ? (fields[FreeBlocksField] - fields[AvailableBlocksField]) * fields[BlockSizeField]
                : 0,
        };
    }

    // The source generator would need unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "statfs", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int StatFs([MarshalAs(UnmanagedType.LPUTF8Str)] string path, [Out] long[] fields);
#pragma warning restore SYSLIB1054
}
