namespace OrleansStore.TestKit;

/// <summary>A test that writes to <c>/dev/full</c>, which some containers reserve for root.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class FullDeviceFactAttribute : FactAttribute
{
    private const string Device = "/dev/full";

    public FullDeviceFactAttribute()
    {
        var isWritable = OperatingSystem.IsLinux() && File.Exists(Device)
            && (Environment.IsPrivilegedProcess || File.GetUnixFileMode(Device).HasFlag(UnixFileMode.OtherWrite));
        Skip = isWritable ? null : $"This test needs the right to write to {Device}.";
    }
}
