using System.Globalization;

namespace OrleansStore.Storage.Databases;

/// <summary>Identifies a database and its timeline. A change shows that it is a copy, or that its server failed over or was restored.</summary>
/// <param name="System">The system identifier of the server, or <see cref="Unknown"/>. Physical copies keep it; <c>pg_upgrade</c> changes it.</param>
/// <param name="Database">The oid of the database. A copy within the same server has another one.</param>
/// <param name="Timeline">The timeline of the server, or <see cref="Unknown"/>. It rises with every failover and point-in-time restore.</param>
internal readonly record struct DatabaseOrigin(long System, long Database, int Timeline)
{
    /// <summary>The value of a part that the server does not report.</summary>
    public const int Unknown = 0;

    /// <summary>Parses the result of <see cref="ToString"/>; returns null for any other text.</summary>
    public static DatabaseOrigin? Parse(string? text)
    {
        var parts = text?.Split('/') ?? [];
        return parts.Length == 4
            && long.TryParse(parts[0], CultureInfo.InvariantCulture, out var system)
            && long.TryParse(parts[1], CultureInfo.InvariantCulture, out var database)
            && int.TryParse(parts[2], CultureInfo.InvariantCulture, out var timeline)
            ? new DatabaseOrigin(system, database, timeline)
            : null;
    }

    /// <summary>Explains why a database may lack commits that it had confirmed.</summary>
    /// <param name="before">The origin at the last write.</param>
    /// <param name="now">The current origin.</param>
    /// <returns>Null if no part that is known in both origins has changed.</returns>
    public static string? FindSuspicion(DatabaseOrigin? before, DatabaseOrigin? now)
    {
        if (before is not { } old || now is not { } present)
        {
            return null;
        }

        if (old.Database != present.Database || HasChanged(old.System, present.System))
        {
            return $"it is a copy: database {present.Database} of server {present.System} was copied from database {old.Database} of server {old.System}";
        }

        // This applies even with a synchronous standby, because a point-in-time restore or the promotion of another, lagging standby looks the same.
        return HasChanged(old.Timeline, present.Timeline)
            ? $"its server went from timeline {old.Timeline} to {present.Timeline}: it failed over, or was restored"
            : null;
    }

    /// <summary>Returns the stored form. Release 0.2 requires the fourth part, and doubts every new timeline if it is "alone".</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{System}/{Database}/{Timeline}/alone");

    private static bool HasChanged(long before, long now) => before != now && before != Unknown && now != Unknown;
}
