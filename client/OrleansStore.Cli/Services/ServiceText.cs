using OrleansStore.Cli.Rendering;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Services;

/// <summary>Formats services and instances for people.</summary>
internal static class ServiceText
{
    private const int MaxProblemLength = 100;

    public static IEnumerable<string> Table(ServicesAnswer answer)
    {
        var table = new TextTable("SERVICE", "#PASSING", "#WARNING", "#CRITICAL", "DATACENTERS", "TAGS");
        foreach (var (name, passing, warning, critical, datacenters, tags) in answer.Services)
        {
            table.Add(name, $"{passing}", $"{warning}", $"{critical}", string.Join(',', datacenters), string.Join(',', tags));
        }

        return answer.Services.Count == 0 ? ["No service is registered."] : table.Lines();
    }

    public static IEnumerable<string> Table(ServiceAnswer answer)
    {
        var table = new TextTable("ID", "ADDRESS", "DATACENTER", "STATUS", "TAGS", "PROBLEM");
        foreach (var instance in answer.Instances)
        {
            var id = instance.Node is null ? instance.Id : $"{instance.Id} on {instance.Node}";
            var host = instance.Address.Contains(':') ? $"[{instance.Address}]" : instance.Address;
            table.Add(id, $"{host}:{instance.Port}", instance.Datacenter, instance.Status, string.Join(',', instance.Tags), ProblemOf(instance));
        }

        return answer.Instances.Count == 0 ? [TerminalText.Plain($"The service {answer.Name} has no instances.")] : table.Lines();
    }

    private static string ProblemOf(InstanceEntry instance)
    {
        var check = instance.Status == InstanceEntry.Passing ? null : instance.Checks.FirstOrDefault(each => each.Status == instance.Status);
        var text = check is null ? "" : $"{check.Kind}: {(check.Output.Length > 0 ? check.Output : "no output")}";
        return text.Length <= MaxProblemLength ? text : text[..MaxProblemLength] + "...";
    }
}
