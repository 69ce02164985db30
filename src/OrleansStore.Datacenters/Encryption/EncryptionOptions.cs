using OrleansStore.Datacenters.Identity;
using OrleansStore.Diagnostics;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>The encryption at rest of one datacenter. It is on if <see cref="KeyFile"/> or <see cref="KeyCommand"/> is set.</summary>
/// <remarks>Once a datacenter has started with a master key, it does not start without one. Each datacenter may have its own master key.</remarks>
public sealed class EncryptionOptions
{
    private const long MinRewriteBytesPerSecond = 64 * 1024;

    private static readonly TimeSpan MaxKeyCommandTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MinRotationInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxRotationInterval = TimeSpan.FromDays(3650);

    /// <summary>
    /// The file with the master keys, one on each line, as <c>ostore encryption new-key</c> writes it. The first key is the current one. A change of the file
    /// takes effect within seconds.
    /// </summary>
    public string? KeyFile { get; init; }

    /// <summary>
    /// A shell command that prints the master keys in the format of <see cref="KeyFile"/>. It runs at startup and for each requested rotation, with the name
    /// of the datacenter in the environment variable <c>ORLEANSSTORE_DATACENTER</c>.
    /// </summary>
    public string? KeyCommand { get; init; }

    /// <summary>Whether a silo without a master key may join a store whose other silos have one, in order to turn encryption off. Default false.</summary>
    public bool AllowsPlaintext { get; init; }

    /// <summary>How long <see cref="KeyCommand"/> may run, at most 10 minutes. Default 30 s.</summary>
    public TimeSpan KeyCommandTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The age at which the data key is replaced, from one hour to ten years. Each rotation rewrites all data. Default 30 days.</summary>
    public TimeSpan RotationInterval { get; init; } = TimeSpan.FromDays(30);

    /// <summary>The average rate at which a process rewrites older data, at least 64 KiB per second. Default 16 MiB per second.</summary>
    public long RewriteBytesPerSecond { get; init; } = 16 * 1024 * 1024;

    internal bool IsOn => KeyFile is not null || KeyCommand is not null;

    internal PlaintextRule Rule => IsOn ? PlaintextRule.Encrypted : AllowsPlaintext ? PlaintextRule.Allowed : PlaintextRule.OnlyAmongPlaintext;

    /// <summary>Returns all errors. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        errors.Require(
            KeyFile is null || KeyCommand is null, $"The master key can have only one source. Set either --encryption-key-file or --encryption-key-command.");
        errors.Require(KeyFile is null || !string.IsNullOrWhiteSpace(KeyFile), $"The name of the encryption key file must not be empty.");
        errors.Require(KeyCommand is null || !string.IsNullOrWhiteSpace(KeyCommand), $"The encryption key command must not be empty.");
        errors.Require(
            KeyCommandTimeout > TimeSpan.Zero && KeyCommandTimeout <= MaxKeyCommandTimeout,
            $"KeyCommandTimeout = {KeyCommandTimeout} must be above 0 and at most {MaxKeyCommandTimeout}.");
        errors.Require(
            RotationInterval >= MinRotationInterval && RotationInterval <= MaxRotationInterval,
            $"RotationInterval = {RotationInterval} must be from {MinRotationInterval} to {MaxRotationInterval}.");
        errors.Require(
            RewriteBytesPerSecond >= MinRewriteBytesPerSecond, $"RewriteBytesPerSecond = {RewriteBytesPerSecond} must be at least {MinRewriteBytesPerSecond}.");
        return errors;
    }
}
