using OrleansStore.Etcd.Calls;
using OrleansStore.Etcd.Protocol;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Peers;

namespace OrleansStore.Etcd.Members;

/// <summary>Derives etcd's alarms from the state of the datacenters. Nothing is stored, so an alarm ends with its cause.</summary>
internal static class Alarms
{
    /// <param name="ownId">The member id of this datacenter.</param>
    /// <param name="isShort">Whether it lacks disk space or memory.</param>
    /// <param name="readiness">Its warnings.</param>
    /// <param name="status">The other datacenters. They report shortages over their links, but no damage.</param>
    public static IEnumerable<AlarmMember> Of(ulong ownId, bool isShort, Readiness readiness, FrontStatus status)
    {
        if (isShort)
        {
            yield return new AlarmMember { MemberID = ownId, Alarm = AlarmType.Nospace };
        }

        if (readiness.Reasons.Any(static reason => reason.Code == ReadinessCodes.RecordsDamaged))
        {
            yield return new AlarmMember { MemberID = ownId, Alarm = AlarmType.Corrupt };
        }

        var full = status.Links.Where(static link => link.State == LinkState.Up && link.Condition.IsShort());
        foreach (var member in status.Members.IntersectBy(full.Select(static link => link.Peer), static member => member.Id))
        {
            yield return new AlarmMember { MemberID = FrontState.IdOf(member.Name), Alarm = AlarmType.Nospace };
        }
    }

    /// <summary>Returns the text of an alarm in the errors of <c>Status</c>.</summary>
    public static string Describe(AlarmMember alarm) => $"memberID:{alarm.MemberID} alarm:{alarm.Alarm.ToString().ToUpperInvariant()}";
}
